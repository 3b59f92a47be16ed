package dev.quorate.internal.lane;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.check.Aspect;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.check.Digests;
import dev.quorate.internal.check.ResultSpan;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The running digest of one replica's results, in memory.
///
/// The log alone decides where spans end: with each second of log time, and at a [CheckEntry].
/// After a restart or a snapshot the first span begins elsewhere than on other replicas, and so is
/// not compared.
final class ResultDigest {
    /// A span covers 2^20 µs of log time.
    private static final int SPAN_SHIFT = 20;

    private static final int SPANS_MAX = 32;

    private final StateMachine machine;
    private final UserCode code;
    private final ArrayDeque<ResultSpan> ended = new ArrayDeque<>();
    private Digests.Sum sum = new Digests.Sum();
    // 0 while no span is open
    private long firstIndex;
    private long lastIndex;
    private long lastMicros;
    private long format;

    ResultDigest(StateMachine machine, UserCode code) {
        this.code = code;
        this.machine = machine;
    }

    /// Adds the next entry.
    ///
    /// @param result null if entries of its kind have none
    void add(Entry entry, @Nullable GroupEntry content, @Nullable EntryResult result) {
        if (entry.stampMicros() >> SPAN_SHIFT != lastMicros >> SPAN_SHIFT) {
            endSpan();
        }
        firstIndex = firstIndex == 0 ? entry.index() : firstIndex;
        lastIndex = entry.index();
        lastMicros = entry.stampMicros();
        if (result != null) {
            try {
                addResult(entry.payload(), content, result);
            } catch (IllegalArgumentException _) {
                // a command that the machine cannot read
                addHash(Digests.NO_VSHARD, 0);
            } catch (Throwable failure) {
                UserCode.requireDeterministic(failure);
                code.failed("the digest of a result", failure);
                // a bug in code of the application that apply does not need
                addHash(Digests.NO_VSHARD, 0);
            }
        }
    }

    private void addResult(Bytes payload, @Nullable GroupEntry content, EntryResult result) {
        switch (content) {
            case null -> addHash(vshardOf(payload), hash(payload, result));
            case GroupEntry.SessionWrite write ->
                    addHash(write.key().vShard(), hash(write.command(), result));
            case GroupEntry.Move(ShardChange change) ->
                    addHash(change.vshard().value(), hash(null, result));
            // the verdict alone, because only the leader adds the first values of a grant
            case GroupEntry.Transaction _ when result instanceof EntryResult.Value(Bytes answer) ->
                    addHash(Digests.NO_VSHARD, answer.at(0));
            case GroupEntry.Transaction _,
                    GroupEntry.Acknowledge _,
                    GroupEntry.Check _,
                    GroupEntry.Malformed _ ->
                    addHash(Digests.NO_VSHARD, hash(null, result));
        }
    }

    private void addHash(int vshard, long hash) {
        sum.add(Aspect.RESULTS, vshard, Hash64.of(lastIndex, hash));
    }

    private int vshardOf(Bytes command) {
        List<VShardId> all =
                machine instanceof ShardedStateMachine sharded
                        ? sharded.vshardsOf(command)
                        : List.of();
        return all.size() == 1 ? all.getFirst().value() : Digests.NO_VSHARD;
    }

    /// Leaves out the texts of refusals, which may change between builds.
    ///
    /// @param command null if the result is not the state machine's
    private long hash(@Nullable Bytes command, EntryResult result) {
        if (command != null) {
            format += machine.resultFormat(command);
        }
        return switch (result) {
            case EntryResult.Value(Bytes value) ->
                    command == null ? Hash64.of(value) : machine.digestOf(command, value);
            case EntryResult.Repeated _ -> 1;
            case EntryResult.Moved _ -> 2;
            case EntryResult.Refused _ -> 3;
            case EntryResult.Locked _ -> 4;
            case EntryResult.Stale _ -> 5;
        };
    }

    void endSpan() {
        if (firstIndex > 0) {
            ended.add(openSpan());
            if (ended.size() > SPANS_MAX) {
                ended.removeFirst();
            }
            sum = new Digests.Sum();
            firstIndex = 0;
            format = 0;
        }
    }

    private ResultSpan openSpan() {
        return new ResultSpan(firstIndex, lastIndex, lastMicros, sum.digests(), format);
    }

    /// The spans that end after an index, including the open one.
    List<ResultSpan> after(long index) {
        List<ResultSpan> spans = new ArrayList<>(ended);
        if (firstIndex > 0) {
            spans.add(openSpan());
        }
        spans.removeIf(span -> span.lastIndex() <= index);
        return spans;
    }
}
