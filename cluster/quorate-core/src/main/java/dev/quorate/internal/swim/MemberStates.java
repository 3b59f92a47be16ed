package dev.quorate.internal.swim;

import dev.quorate.internal.swim.SwimEffect.Changed;
import dev.quorate.internal.swim.SwimEffect.RaiseIncarnation;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maintains the states of all members: which update overrides which, when a suspicion expires, and
/// how this node refutes suspicions against itself.
final class MemberStates {
    /// The effect of an update.
    enum Effect {
        NOTHING,
        /// A member that counted as alive is suspected.
        ACCUSED,
        /// A dead or departed member is alive again.
        RETURNED,
        OTHER,
    }

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MemberUpdates updates;
    private final LocalHealth health;
    private final IsolationDetector isolation;
    private long refutations;

    MemberStates(
            SwimConfig config,
            LocalMember self,
            MemberTable table,
            MemberUpdates updates,
            LocalHealth health,
            IsolationDetector isolation) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.updates = updates;
        this.health = health;
        this.isolation = isolation;
    }

    /// Processes an update about any node. Nodes that are not members are ignored.
    Effect receive(Moment now, MemberUpdate update, SwimEffects out) {
        if (update.about().equals(self.id())) {
            refute(update, out);
            return Effect.NOTHING;
        }
        MemberRecord entry = table.get(update.about());
        if (entry == null) {
            return Effect.NOTHING;
        }
        int order = update.order(entry.incarnation(), entry.state());
        if (order > 0) {
            return accept(now, entry, update, out);
        }
        Suspicion suspicion = entry.suspicion();
        if (order == 0 && suspicion != null && suspicion.confirm(update.by())) {
            disseminate(now, update);
        }
        return Effect.NOTHING;
    }

    /// Suspects a member after this node's own probe has failed.
    Effect suspect(Moment now, MemberRecord entry, SwimEffects out) {
        if (!entry.state().isPresent()) {
            return Effect.NOTHING;
        }
        MemberUpdate accusation =
                new MemberUpdate(entry.id(), Liveness.SUSPECT, entry.incarnation(), self.id());
        return receive(now, accusation, out);
    }

    private Effect accept(Moment now, MemberRecord entry, MemberUpdate update, SwimEffects out) {
        Liveness before = entry.state();
        boolean restarted = update.incarnation().boot() != entry.incarnation().boot();
        boolean first = entry.incarnation().equals(Incarnation.NONE);
        entry.update(update, timer(now, update), now.nanos());
        table.moved(entry, before);
        disseminate(now, update);
        if (before != update.state() || (restarted && !first)) {
            out.emit(
                    new Changed(
                            new Transition(
                                    entry.id(), before, update.state(), update.incarnation())));
        }
        if (update.state() == Liveness.SUSPECT && before == Liveness.ALIVE) {
            return Effect.ACCUSED;
        }
        boolean returned = !before.isPresent() && update.state().isPresent();
        return returned ? Effect.RETURNED : Effect.OTHER;
    }

    /// Passes an update on to other nodes, except suspicions of this node's own while it receives
    /// nothing.
    private void disseminate(Moment now, MemberUpdate update) {
        if (update.by().equals(self.id()) && isolation.isSilent(now)) {
            updates.forget(update.about());
        } else {
            updates.add(update);
        }
    }

    /// Creates this node's own timer for a suspected incarnation, whichever node suspected it
    /// first.
    private @Nullable Suspicion timer(Moment now, MemberUpdate update) {
        if (update.state() != Liveness.SUSPECT) {
            return null;
        }
        SwimConfig.SuspicionTiming timing = config.suspicion();
        double intervals = timing.alpha() * Math.log10(table.size());
        long probeNanos = config.timing().probeInterval().toNanos();
        long minNanos = Math.max(timing.floor().toNanos(), (long) (intervals * probeNanos));
        if (!config.isLifeguard()) {
            return new Suspicion(now.nanos(), update.by(), 0, minNanos, minNanos);
        }
        // neither the suspect nor the first accuser counts as a confirmation
        int expected = Math.max(0, Math.min(timing.confirmations(), table.size() - 2));
        long maxNanos = (long) (timing.beta() * minNanos);
        return new Suspicion(now.nanos(), update.by(), expected, minNanos, maxNanos);
    }

    /// Refutes a statement against this node by announcing a higher incarnation.
    private void refute(MemberUpdate update, SwimEffects out) {
        MemberUpdate own = self.asUpdate();
        if (update.order(own.incarnation(), own.state()) <= 0) {
            return;
        }
        self.raiseAbove(update.incarnation());
        if (update.state() != Liveness.ALIVE) {
            refutations++;
            health.worsen(1);
        }
        out.emit(new RaiseIncarnation(self.incarnation()));
        updates.add(self.asUpdate());
    }

    /// Declares members dead whose suspicion has expired: at the suspected incarnation and not at a
    /// later one, because a refutation replaces the timer.
    void expire(Moment now, SwimEffects out) {
        for (MemberRecord entry : List.copyOf(table.suspects())) {
            Suspicion suspicion = entry.suspicion();
            if (suspicion != null && now.nanos() - suspicion.deadlineNanos() >= 0) {
                receive(
                        now,
                        new MemberUpdate(entry.id(), Liveness.DEAD, entry.incarnation(), self.id()),
                        out);
            }
        }
    }

    /// Extends all suspicions by a time in which this node could not receive refutations.
    void postpone(Duration late) {
        if (late.isZero()) {
            return;
        }
        for (MemberRecord entry : table.suspects()) {
            Suspicion suspicion = entry.suspicion();
            if (suspicion != null) {
                suspicion.postpone(late.toNanos());
            }
        }
    }

    /// Ends a silence: members that this node declared dead during it count as alive again. Other
    /// nodes correct this if it is wrong.
    void reviveAfterSilence(Moment now, Duration silent, SwimEffects out) {
        if (silent.isZero() || !table.hasDead()) {
            return;
        }
        long sinceNanos = now.nanos() - silent.toNanos();
        for (MemberRecord entry : table.all()) {
            if (entry.isDeclaredDead(self.id(), sinceNanos)) {
                entry.update(
                        new MemberUpdate(
                                entry.id(), Liveness.ALIVE, entry.incarnation(), entry.id()),
                        null,
                        now.nanos());
                table.moved(entry, Liveness.DEAD);
                out.emit(
                        new Changed(
                                new Transition(
                                        entry.id(),
                                        Liveness.DEAD,
                                        Liveness.ALIVE,
                                        entry.incarnation())));
            }
        }
    }

    void forget(NodeId member) {
        table.remove(member);
        updates.forget(member);
    }

    /// The earliest expiry of a suspicion, or `otherwise` if that is earlier.
    long deadlineNanos(long otherwise) {
        long earliest = otherwise;
        for (MemberRecord entry : table.suspects()) {
            Suspicion suspicion = entry.suspicion();
            if (suspicion != null && suspicion.deadlineNanos() - earliest < 0) {
                earliest = suspicion.deadlineNanos();
            }
        }
        return earliest;
    }

    long refutations() {
        return refutations;
    }
}
