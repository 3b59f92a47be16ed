package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.views.GroupState;
import dev.quorate.internal.views.SharedView;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Sends the [DirectRead]s of a node to their groups. Those that arrive while others are under way
/// share a request, and so its confirmation and its hand-offs between threads. Thread-safe.
final class DirectReads {
    /// While a request is under way, only a full batch is sent.
    private static final int BATCH_MAX = 16;

    /// After this time on the lane, the rest of a batch waits for another turn (rule G1).
    private static final long BATCH_NANOS = 4_000_000;

    private static final Duration LIMIT = Duration.ofSeconds(1);

    /// What the reads of one request have in common.
    record Target(GroupId group, ReadLevel level, VShardSet vshards) {}

    private static final class Line {
        final ArrayDeque<DirectRead<?, ?>> waiting = new ArrayDeque<>();
        int underWay;
    }

    private final QueryHost host;

    // guarded by this
    private final Map<Target, Line> lines = new HashMap<>();

    DirectReads(QueryHost host) {
        this.host = host;
    }

    void add(Target target, DirectRead<?, ?> read) {
        dueAfter(target, line -> line.waiting.add(read)).forEach(Batch::send);
    }

    private synchronized List<Batch> dueAfter(Target target, Consumer<Line> change) {
        Line line = lines.computeIfAbsent(target, _ -> new Line());
        change.accept(line);
        List<Batch> due = new ArrayList<>(1);
        while (line.waiting.size() >= (line.underWay == 0 ? 1 : BATCH_MAX)) {
            List<DirectRead<?, ?>> reads = new ArrayList<>();
            while (reads.size() < BATCH_MAX && !line.waiting.isEmpty()) {
                reads.add(line.waiting.remove());
            }
            line.underWay++;
            due.add(new Batch(target, reads));
        }
        if (line.underWay == 0) {
            lines.remove(target);
        }
        return due;
    }

    /// One request, which begins after all its reads have.
    private final class Batch implements ViewBorrower {
        private final Target target;
        private final List<DirectRead<?, ?>> reads;

        /// How many of the reads the answer is for.
        private volatile int answered;

        Batch(Target target, List<DirectRead<?, ?>> reads) {
            this.target = target;
            this.reads = reads;
            answered = reads.size();
        }

        void send() {
            long ticket = host.nextId();
            host.ports.borrowers().put(ticket, this);
            var _ =
                    host.gateway
                            .ask(
                                    target.group(),
                                    new ViewRequest.Lend(ticket),
                                    target.level(),
                                    LIMIT,
                                    Reach.HERE)
                            .whenComplete((outcome, _) -> {
                                host.ports.borrowers().remove(ticket);
                                ended(
                                        Objects.requireNonNullElseGet(
                                                outcome, () -> GroupRead.revoked().outcome()));
                            });
        }

        private void ended(Outcome outcome) {
            int count =
                    outcome instanceof Outcome.Applied applied && !applied.result().isEmpty()
                            ? answered
                            : reads.size();
            dueAfter(
                            target,
                            line -> {
                                line.underWay--;
                                reads.subList(count, reads.size())
                                        .reversed()
                                        .forEach(line.waiting::addFirst);
                            })
                    .forEach(Batch::send);
            reads.subList(0, count).forEach(read -> read.answered(outcome));
        }

        @Override
        public VShardSet vshards() {
            return target.vshards();
        }

        @Override
        public long snapshot() {
            return 0;
        }

        @Override
        public boolean needsMachine() {
            return true;
        }

        @Override
        public void lend(SharedView view, VShardSet mask) {
            throw new IllegalStateException("a direct read takes no view");
        }

        @Override
        public void read(GroupState state, VShardSet mask) {
            long endNanos = host.scheduler().nanos() + BATCH_NANOS;
            int count = 0;
            do {
                reads.get(count++).read(state, mask);
            } while (count < reads.size() && host.scheduler().nanos() - endNanos < 0);
            answered = count;
        }
    }
}
