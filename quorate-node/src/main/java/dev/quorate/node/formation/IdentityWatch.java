package dev.quorate.node.formation;

import dev.quorate.enrolment.IdentityConflicts;
import dev.quorate.enrolment.IdentityConflicts.Conflict;
import dev.quorate.enrolment.Inquiry;
import dev.quorate.enrolment.MemberNotice;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.config.FormationSettings;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.ClusterId;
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
    private final MemberNotice own;
    private final Supplier<MetadataView> views;
    private final IdentityConflicts conflicts;
    private final CountDownLatch closed = new CountDownLatch(1);

    public IdentityWatch(QuorateConfig config, ClusterId cluster, Supplier<MetadataView> views) {
        this.views = views;
        settings = config.formation();
        calls = new FounderCalls(config);
        own = new MemberNotice(cluster, config.links().announced(), "");
        conflicts = new IdentityConflicts(cluster);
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
        return own;
    }

    /// See [IdentityConflicts#inquired].
    public synchronized void inquired(Inquiry inquiry) {
        conflicts.inquired(inquiry, System.nanoTime());
    }

    /// See [IdentityConflicts#refused].
    public synchronized void refused(NodeId copy, String cause) {
        conflicts.refused(copy, cause, System.nanoTime());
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

    private void send(String founder) {
        MemberNotice reply = calls.send(founder, own);
        if (reply != null) {
            noticed(reply);
        }
    }
}
