package dev.quorate.internal.node.query;

import dev.quorate.internal.gather.Gathering;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.List;

/// Runs a gather on the views of a job with all query threads (rule G11).
final class DividedTask extends QueryTask {
    private final ViewsTask views;
    private final BoundOperation<?, ?, ?> operation;
    private int pending = 1;

    DividedTask(
            QueryHost host,
            long execution,
            QueryRequest request,
            ViewsTask views,
            BoundOperation<?, ?, ?> operation) {
        super(host, execution, request, views);
        this.views = views;
        this.operation = operation;
    }

    @Override
    void start() {
        whenReady(() -> {
            views.kept().forEach(this::read);
            partDone();
        });
    }

    private void read(GroupRead group) {
        List<VShardId> all = group.mask().toList();
        int parts =
                Math.clamp(
                        host.ports.threadCount() / views.kept().size(),
                        1,
                        Math.ceilDiv(all.size(), Gathering.PART_VSHARDS_MIN));
        for (int i = 0; i < parts; i++) {
            VShardSet some =
                    VShardSet.of(all.subList(i * all.size() / parts, (i + 1) * all.size() / parts));
            pending++;
            compute(
                    () -> {
                        group.addTo(operation, some, budget);
                        return some;
                    },
                    _ -> partDone());
        }
    }

    private void partDone() {
        if (--pending == 0) {
            replyWith(() -> new QueryReply.Result(operation.finish(), 0));
        }
    }
}
