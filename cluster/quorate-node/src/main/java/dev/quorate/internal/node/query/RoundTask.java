package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.BlockBuffer;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.query.Budget;
import dev.quorate.query.Partition;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Round;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Pulls the inputs of a round, runs it, and keeps its output for later rounds (rule Q10).
final class RoundTask extends QueryTask {
    /// Pulls in progress, each with up to [#fetchBytes] in memory.
    private static final int PULLS_MAX = 4;

    private record Pull(int input, QueryRequest.Held source, int position) {}

    private final ViewsTask views;
    private final Round<?, ?> round;
    private final QueryRequest.RunRound run;
    private final BlockBuffer inputs;
    private final BlockBuffer output;
    private final ArrayDeque<Pull> waiting = new ArrayDeque<>();
    private final Set<Long> calls = new LinkedHashSet<>();
    private int pulling;

    RoundTask(
            QueryHost host,
            long execution,
            QueryRequest request,
            ViewsTask views,
            Round<?, ?> round,
            QueryRequest.RunRound run) {
        super(host, execution, request, views);
        this.views = views;
        this.round = round;
        this.run = run;
        inputs = budget.newBuffer();
        output = budget.newBuffer();
    }

    @Override
    void start() {
        for (int input = 0; input < run.inputs().size(); input++) {
            for (QueryRequest.Held source : run.inputs().get(input).outputs()) {
                waiting.add(new Pull(input, source, 0));
            }
        }
        advance();
    }

    private void advance() {
        while (pulling < PULLS_MAX && !waiting.isEmpty()) {
            pulling++;
            pull(waiting.remove());
        }
        if (pulling == 0) {
            whenReady(() -> replyWith(() -> views.reading(() -> run(round))));
        }
    }

    private void pull(Pull pull) {
        var fetch =
                new QueryRequest.Fetch(
                        pull.source().execution(),
                        run.inputs().get(pull.input()).list(),
                        pull.position());
        var asked =
                new QueryRequest(
                        request.query(),
                        budget.deadlineNanos() - host.scheduler().nanos(),
                        request.memoryBytes(),
                        0,
                        request.traceContext(),
                        fetch);
        long[] call = {0};
        call[0] =
                host.calls.begin(
                        pull.source().node(),
                        asked,
                        host.ports.limits().leaseNanos(),
                        (_, reply) -> {
                            calls.remove(call[0]);
                            host.calls.finish(call[0]);
                            switch (reply) {
                                case QueryReply.Blocks blocks ->
                                        compute(
                                                () -> store(pull, blocks),
                                                next -> pulled(pull, next));
                                case QueryReply.Failure(Outcome.Rejected cause) -> fail(cause);
                                case QueryReply.Result _ ->
                                        fail(
                                                QueryFailure.lost("a fetch has returned no rows")
                                                        .outcome());
                            }
                        });
        calls.add(call[0]);
    }

    private int store(Pull pull, QueryReply.Blocks blocks) {
        blocks.blocks().forEach(block -> inputs.addBlock(pull.input(), block));
        return blocks.next();
    }

    private void pulled(Pull pull, int next) {
        pulling--;
        if (next != QueryReply.Blocks.END) {
            waiting.addFirst(new Pull(pull.input(), pull.source(), next));
        }
        advance();
    }

    private <Q, P> QueryReply run(Round<Q, P> typed) {
        // only the output outlasts the round
        try (WorkBudget scratch = budget.child();
                inputs) {
            P result = typed.run(new Here(scratch), typed.requests().decode(run.round().request()));
            return new QueryReply.Result(typed.results().encode(result), output.finish());
        }
    }

    @Override
    QueryReply.Blocks fetch(QueryRequest.Fetch fetch) {
        return output.read(fetch.list(), fetch.position(), fetchBytes());
    }

    @Override
    void dispose() {
        calls.forEach(host.calls::finish);
    }

    private final class Here implements Partition {
        private final Budget scratch;

        Here(Budget scratch) {
            this.scratch = scratch;
        }

        @Override
        public int index() {
            return run.partition();
        }

        @Override
        public int count() {
            return run.partitions();
        }

        @Override
        public Budget budget() {
            return scratch;
        }

        @Override
        public Budget jobBudget() {
            return views.budget;
        }

        @Override
        public <V> void forEachView(Class<V> type, BiConsumer<V, VShardSet> visitor) {
            views.forEach(type, visitor);
        }

        @Override
        public Iterable<Bytes> input(int position) {
            return inputs.rows(Objects.checkIndex(position, run.inputs().size()));
        }

        @Override
        public void send(int partition, Bytes row) {
            output.add(Objects.checkIndex(partition, count()), row);
        }

        @Override
        public <S> S state(Class<S> type, Supplier<S> create) {
            return views.state(type, create);
        }
    }
}
