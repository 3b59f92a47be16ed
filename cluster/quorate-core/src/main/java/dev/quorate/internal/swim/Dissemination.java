package dev.quorate.internal.swim;

import dev.quorate.internal.swim.SwimMessage.Gossip;
import dev.quorate.internal.swim.SwimMessage.Sync;
import dev.quorate.internal.swim.SwimMessage.SyncReply;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;

/// SWIM's dissemination component: gossips new updates and exchanges complete views. Gossip reaches
/// every node with high probability, the exchange repairs the rest (push-pull anti-entropy).
final class Dissemination {
    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MemberUpdates updates;
    private final Outbox outbox;
    private final IsolationDetector isolation;
    private final RandomGenerator random;
    private long nextGossipNanos;
    private long nextSyncNanos;
    private long syncPauseNanos;
    private long cursor;

    Dissemination(
            SwimConfig config,
            LocalMember self,
            MemberTable table,
            MemberUpdates updates,
            Outbox outbox,
            IsolationDetector isolation,
            RandomGenerator random,
            Moment start) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.updates = updates;
        this.outbox = outbox;
        this.isolation = isolation;
        this.random = random;
        nextGossipNanos = start.nanos();
        syncSoon(start);
    }

    /// Schedules an exchange soon, after an event that may have made views differ; further ones
    /// follow at growing intervals.
    void syncSoon(Moment now) {
        syncPauseNanos = config.timing().probeInterval().toNanos();
        nextSyncNanos = now.nanos() + syncPauseNanos / 2 + random.nextLong(syncPauseNanos);
    }

    void wakeup(Moment now, SwimEffects out) {
        if (!updates.isEmpty() && now.nanos() - nextGossipNanos >= 0) {
            gossip(now, out);
        }
        if (!self.isLeaving() && now.nanos() - nextSyncNanos >= 0) {
            nextSyncNanos = now.nanos() + syncPauseNanos + random.nextLong(syncPauseNanos / 4 + 1);
            // not a Backoff: nothing has failed; syncs are only more frequent after a start
            syncPauseNanos = Math.min(2 * syncPauseNanos, config.timing().syncInterval().toNanos());
            if (!isolation.isSilent(now)) {
                for (MemberRecord partner :
                        table.sample(1, entry -> entry.state() == Liveness.ALIVE)) {
                    syncWith(partner.id(), out);
                }
            }
        }
    }

    private void gossip(Moment now, SwimEffects out) {
        nextGossipNanos = now.nanos() + config.timing().gossipInterval().toNanos();
        List<MemberRecord> targets =
                table.sample(config.limits().fanout(), entry -> entry.state().isPresent());
        for (MemberRecord target : targets) {
            if (!updates.isEmpty()) {
                outbox.send(target.id(), new Gossip(), out);
            }
        }
    }

    /// Sends this node's view, in as many packets as needed, up to the limit per exchange.
    void syncWith(NodeId partner, SwimEffects out) {
        long begin = cursor;
        for (int packet = 0; packet < config.limits().syncPacketsMax(); packet++) {
            Sync part = nextPart();
            outbox.send(partner, part, out);
            cursor = part.upTo() == Long.MAX_VALUE ? 0 : part.upTo();
            if (cursor == begin || cursor == 0) {
                return;
            }
        }
    }

    private Sync nextPart() {
        int room = outbox.room(new Sync(cursor, Long.MAX_VALUE, List.of()));
        List<MemberUpdate> known = new ArrayList<>();
        Iterator<MemberUpdate> rest = knownIn(cursor, Long.MAX_VALUE).iterator();
        while (known.size() < room && rest.hasNext()) {
            known.add(rest.next());
        }
        long upTo = rest.hasNext() ? known.getLast().about().value() : Long.MAX_VALUE;
        return new Sync(cursor, upTo, known);
    }

    /// All known member states with ids in the range, by id, this node's own included.
    private List<MemberUpdate> knownIn(long above, long upTo) {
        List<MemberUpdate> known = new ArrayList<>();
        MemberUpdate own = self.asUpdate();
        boolean pending = self.id().value() > above && self.id().value() <= upTo;
        for (MemberRecord entry : table.range(above, upTo)) {
            if (pending && entry.id().compareTo(self.id()) > 0) {
                known.add(own);
                pending = false;
            }
            if (entry.asUpdate().overrides(Incarnation.NONE, Liveness.ALIVE)) {
                known.add(entry.asUpdate());
            }
        }
        if (pending) {
            known.add(own);
        }
        return known;
    }

    /// Answers an exchange with the updates that are newer here. In the worst case this takes as
    /// many packets as the complete part of the view.
    void answer(NodeId from, Sync theirs, SwimEffects out) {
        List<MemberUpdate> newer = new ArrayList<>();
        for (MemberUpdate mine : knownIn(theirs.above(), theirs.upTo())) {
            if (isNewer(mine, theirs.known())) {
                newer.add(mine);
            }
        }
        int room = outbox.room(new SyncReply(List.of()));
        for (int at = 0; at < newer.size(); at += room) {
            if (at / room == config.limits().syncPacketsMax()) {
                return;
            }
            List<MemberUpdate> part = newer.subList(at, Math.min(newer.size(), at + room));
            outbox.send(from, new SyncReply(part), out);
        }
    }

    private static boolean isNewer(MemberUpdate mine, List<MemberUpdate> theirs) {
        for (MemberUpdate other : theirs) {
            if (other.about().equals(mine.about())) {
                return mine.overrides(other.incarnation(), other.state());
            }
        }
        return true;
    }

    long deadlineNanos(long otherwise) {
        long earliest = otherwise;
        if (!updates.isEmpty() && nextGossipNanos - earliest < 0) {
            earliest = nextGossipNanos;
        }
        if (!self.isLeaving() && nextSyncNanos - earliest < 0) {
            earliest = nextSyncNanos;
        }
        return earliest;
    }
}
