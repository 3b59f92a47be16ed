package dev.quorate.internal.node.query;

import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.query.Budget;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A task that is one computation.
final class SingleTask extends QueryTask {
    private final Function<Budget, QueryReply> work;

    SingleTask(
            QueryHost host,
            long execution,
            QueryRequest request,
            @Nullable QueryTask parent,
            Function<Budget, QueryReply> work) {
        super(host, execution, request, parent);
        this.work = work;
    }

    @Override
    void start() {
        whenReady(() -> replyWith(() -> work.apply(budget)));
    }
}
