package dev.quorate.node;

import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.node.query.RunningQuery;
import java.util.List;

/// The output of a round of a [Job]. It stays on the nodes that have computed it, in memory or in
/// files, until it or the job is closed.
///
/// @param <P> the results of the round
public final class Exchange<P> implements AutoCloseable {
    final RunningQuery query;
    final List<RunningQuery.Answer> outputs;
    final boolean isBroadcast;
    private final P result;

    Exchange(RunningQuery query, List<RunningQuery.Answer> outputs, P result, boolean isBroadcast) {
        this.query = query;
        this.outputs = outputs;
        this.result = result;
        this.isBroadcast = isBroadcast;
    }

    /// The combined result of all partitions.
    public P result() {
        return result;
    }

    /// The size of all rows.
    public long bytes() {
        return outputs.stream()
                .mapToLong(answer -> ((QueryReply.Result) answer.reply()).bytes())
                .sum();
    }

    /// The same rows as an input that every partition gets whole.
    public Exchange<P> broadcast() {
        return new Exchange<>(query, outputs, result, /* isBroadcast= */ true);
    }

    /// Frees the rows.
    @Override
    public void close() {
        outputs.forEach(query::finish);
    }
}
