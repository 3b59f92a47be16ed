package dev.quorate.internal.node.formation;

import dev.quorate.internal.enrolment.IdentityConflicts;
import dev.quorate.internal.enrolment.IdentityConflicts.Conflict;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.node.config.FormationSettings;
import dev.quorate.internal.node.directory.StartDecision;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Sends a running node's [MemberNotice] to the founders that it does not hear, and keeps its
/// [IdentityConflicts]. Thread-safe.
public final class IdentityWatch implements AutoCloseable {
    private final FormationSettings settings;
    private final FounderCalls calls;
    private final NodeId self;
    private final CopyGuard guard;
    private final OutlastedRecovery outlasted;
    private volatile MemberNotice own;
    private volatile String whyYields = "";
    private final Supplier<MetadataView> views;
    private final IdentityConflicts conflicts;
    private final CountDownLatch closed = new CountDownLatch(1);

    public IdentityWatch(
            QuorateConfig config,
            StartDecision start,
            CopyGuard guard,
            OutlastedRecovery outlasted,
            Supplier<MetadataView> views) {
        this.outlasted = outlasted;
        this.guard = guard;
        self = start.self();
        this.views = views;
        settings = config.formation();
        calls = new FounderCalls(config);
        own =
                new MemberNotice(
                        start.cluster(), config.links().announced(), "", /* hasMajority= */ false);
        conflicts =
                new IdentityConflicts(
                        start.cluster(), self.value() == 1 && settings.cluster() == null);
    }

    /// Sends notices until [#close], if the node has founders.
    public void start(Predicate<NodeId> isHeard) {
        if (settings.isSet()) {
            Thread.ofVirtual().name("quorate-notices").start(() -> run(isHeard));
        }
    }

    /// Takes another node's notice, and returns this node's.
    public synchronized MemberNotice noticed(MemberNotice other) {
        conflicts.noticed(other, System.nanoTime());
        whyYields = conflicts.whyYields(System.nanoTime());
        return own;
    }

    /// See [IdentityConflicts#whyYields]. Takes no lock.
    public String whyYields() {
        return whyYields;
    }

    /// See [IdentityConflicts#inquired].
    public synchronized void inquired(Inquiry inquiry) {
        conflicts.inquired(inquiry, System.nanoTime());
    }

    /// See [IdentityConflicts#refused].
    public synchronized void refused(NodeId copy, String cause) {
        conflicts.refused(copy, cause, System.nanoTime());
    }

    /// See [IdentityConflicts#recoveredApart].
    ///
    /// @return whether this node must keep running, even without a majority
    public synchronized boolean recoveredApart(NodeId member) {
        conflicts.recoveredApart(member, System.nanoTime());
        return outlasted.ignoresNotice();
    }

    /// See [IdentityConflicts#linked].
    public synchronized void linked(NodeId member) {
        conflicts.linked(member);
    }

    /// The conflicts that last, for the node's health report.
    public synchronized List<Conflict> conflicts() {
        MetadataView view = views.get();
        List<Conflict> all = new ArrayList<>(conflicts.current(view, System.nanoTime()));
        if (settings.cluster() == null
                && settings.founders().equals(List.of(own.name()))
                && view.topology().nodes().size() > 1) {
            all.add(
                    new Conflict(
                            IdentityConflicts.Kind.SOLE_FOUNDER,
                            own.name(),
                            "%s is the only founder of cluster %s: if it loses its directory while no member reaches it, it founds a second cluster."
                                    .formatted(own.name(), own.cluster())));
        }
        if (guard.isWaiting()) {
            all.add(
                    new Conflict(
                            IdentityConflicts.Kind.COPY_NOT_STARTED,
                            own.name(),
                            "Node %d does not vote: %s.".formatted(self.value(), guard.trouble())));
        }
        return all;
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private void run(Predicate<NodeId> isHeard) {
        try {
            for (long period = 1;
                    !closed.await(MemberNotice.PERIOD_NANOS, TimeUnit.NANOSECONDS);
                    period++) {
                update(isHeard);
                // a call to a machine that is away lasts longer than its successor waits
                for (String founder :
                        own.recipients(settings.founders(), views.get(), isHeard, period)) {
                    Thread.ofVirtual().name("quorate-notice").start(() -> send(founder));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void update(Predicate<NodeId> isHeard) {
        own = MemberNotice.of(own.cluster(), own.name(), views.get(), isHeard.or(self::equals));
        whyYields = conflicts.whyYields(System.nanoTime());
    }

    private void send(String founder) {
        MemberNotice reply = calls.send(founder, own);
        if (reply != null) {
            synchronized (this) {
                conflicts.replied(reply, System.nanoTime());
            }
        }
    }
}
