package dev.quorate.internal.lane;

import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeEffect.Compact;
import dev.quorate.internal.core.NodeEffect.Create;
import dev.quorate.internal.core.NodeEffect.Destroy;
import dev.quorate.internal.core.NodeEffect.ForJournal;
import dev.quorate.internal.core.NodeEffect.Quarantine;
import dev.quorate.internal.core.NodeEffect.ReadLog;
import dev.quorate.internal.core.NodeEffect.WriteLog;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.NodeInput.Room;
import dev.quorate.internal.lane.LogStore.Suffix;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.raft.RaftEffect.Installed;
import dev.quorate.internal.raft.RaftEffect.MarkInstalling;
import dev.quorate.internal.raft.RaftEffect.Persist;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;

/// Writes the journal: takes all queued effects, writes them with one force, and posts the highest
/// durable ticket.
///
/// While the disk is full, the worker retries and acknowledges nothing. It reports this, and a
/// journal over its budget, as [NodeInput.JournalPressed]. A replica with corrupt records is put in
/// quarantine and reported as [NodeInput.ReplicaLost]. Any other failure is final and reported as
/// [NodeInput.JournalFailed].
public final class JournalWorker implements LaneWorker<List<ForJournal>> {
    private static final long FULL_RETRY_NANOS = 200_000_000;
    private static final long PRESS_NANOS = 1_000_000_000;

    /// Time without writes after which the lane counts as idle. Idle work forces the disk, so that
    /// it would delay the next write if it began after every batch.
    private static final long IDLE_AFTER_NANOS = 100_000_000;

    private static final long BATCH_BYTES = 16L << 20;

    private final LogStore logs;
    private final ReplicaList replicas;
    private final Completions completions;
    private final LaneLog log;
    private final List<ReadLog> reads = new ArrayList<>();
    // replicas in quarantine whose mark is not durable yet
    private final List<LostReplica> losing = new ArrayList<>();
    // groups whose replica was lost since this start: their effects are ignored until a new replica
    // is created
    private final Set<GroupId> lost = new TreeSet<>();
    private long highestTicket;
    private boolean uncommitted;
    private boolean idleWork;
    private long writtenNanos;
    private boolean failed;
    private boolean pressed;
    private long pressedNanos;
    private volatile Room room = Room.ENOUGH;
    private volatile JournalPosition end = JournalPosition.UNKNOWN;
    private volatile long commits;

    // the numbers of the last purge that has begun, and that has ended
    private long purge;
    private volatile long purged;

    /// @param replicas updated together with the journal, always before a new replica is
    ///   acknowledged
    public JournalWorker(
            LogStore logs, ReplicaList replicas, Completions completions, LaneLog log) {
        this.logs = logs;
        this.replicas = replicas;
        this.completions = completions;
        this.log = log;
    }

    /// Free space for the journal. Any thread.
    public Room room() {
        return room;
    }

    /// End of what this process has written and forced. Any thread.
    public JournalPosition end() {
        return end;
    }

    /// The number of the last [NodeEffect.PurgeJournal] that has ended. Any thread.
    public long purged() {
        return purged;
    }

    /// Number of commits. Any thread.
    public long commits() {
        return commits;
    }

    @Override
    public long process(Moment now, Queue<List<ForJournal>> queue) {
        if (failed) {
            queue.clear();
            return Long.MAX_VALUE;
        }
        try {
            return queue.isEmpty() && !uncommitted ? idle(now.nanos()) : write(now.nanos(), queue);
        } catch (RuntimeException | Error failure) {
            fail(failure);
            return Long.MAX_VALUE;
        }
    }

    private void fail(Throwable failure) {
        failed = true;
        log.error("Journal failed; this node acknowledges no more writes", failure);
        completions.post(new NodeInput.JournalFailed(sentence(failure)));
    }

    private static String sentence(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    @Override
    public void close(Moment now) {
        if (!failed) {
            try {
                commitAll(now.nanos());
            } catch (RuntimeException | Error failure) {
                fail(failure);
            }
        }
    }

    // ---- writing -------------------------------------------------------------------------------

    private long write(long nowNanos, Queue<List<ForJournal>> queue) {
        // while the disk is full, this appends more: there may be compactions, which free space.
        // The core's credits limit the amount (rule R10)
        for (long bytes = 0; bytes < BATCH_BYTES && !queue.isEmpty(); ) {
            for (ForJournal effect : queue.remove()) {
                bytes += append(effect);
            }
        }
        boolean written = commitAll(nowNanos);
        answerReads();
        if (written) {
            logs.prepare();
        }
        writtenNanos = nowNanos;
        return written && commitAll(nowNanos) ? IDLE_AFTER_NANOS : FULL_RETRY_NANOS;
    }

    /// @return bytes of entries
    private long append(ForJournal effect) {
        long bytes = 0;
        switch (effect) {
            case WriteLog(long ticket, var group, _) when lost.contains(group) -> collected(ticket);
            case Compact(var group, _, _, _) when lost.contains(group) -> {}
            case ReadLog(var group, _, _, _) when lost.contains(group) -> {}
            case Quarantine(var replica) -> {
                if (replica.replica().equals(logs.hosted(replica.group()))) {
                    lose(replica.group(), replica.cause());
                }
            }
            case WriteLog(long ticket, var group, var change) -> {
                bytes = write(group, change);
                collected(ticket);
            }
            case Create(long ticket, var replica) -> {
                logs.create(replica);
                replicas.created(replica);
                lost.remove(replica.group());
                collected(ticket);
            }
            case Destroy(long ticket, var group, var replica) -> {
                logs.destroy(group, replica);
                collected(ticket);
            }
            case Compact(var group, long index, long term, var configuration) -> {
                logs.compact(group, index, term, configuration);
                uncommitted = true;
            }
            case ReadLog read -> reads.add(read);
            case NodeEffect.ShrinkJournal() -> idleWork |= logs.shrink();
            case NodeEffect.PurgeJournal(long number) -> {
                if (number != purge) {
                    purge = number;
                    logs.beginPurge();
                } else if (!logs.isPurging()) {
                    purged = number;
                }
                idleWork = true;
            }
        }
        return bytes;
    }

    private long write(GroupId group, RaftEffect.ForLog change) {
        long bytes = 0;
        switch (change) {
            case Persist(_, var hardState, List<Entry> entries) -> {
                logs.append(group, hardState, entries);
                for (Entry entry : entries) {
                    bytes += entry.sizeBytes();
                }
            }
            case MarkInstalling(_, var meta) -> logs.markInstalling(group, meta);
            case Installed(_, var meta, boolean keepsSuffix) ->
                    logs.installed(group, meta, keepsSuffix ? Suffix.KEPT : Suffix.DROPPED);
        }
        return bytes;
    }

    private void collected(long ticket) {
        highestTicket = ticket;
        uncommitted = true;
    }

    /// Commits until nothing is left: each commit can find more corrupt replicas.
    ///
    /// @return false if the disk is full
    private boolean commitAll(long nowNanos) {
        while (uncommitted) {
            if (!commit(nowNanos)) {
                return false;
            }
        }
        return true;
    }

    private boolean commit(long nowNanos) {
        try {
            logs.commit();
            replicas.save();
        } catch (NoSpace full) {
            if (room != Room.NONE) {
                log.warn(
                        full.getMessage() + "; nothing is acknowledged until there is space", null);
            }
            report(Room.NONE);
            requestCompaction(nowNanos);
            return false;
        }
        uncommitted = false;
        idleWork = true;
        end = logs.end();
        long before = commits;
        commits = before + 1;
        reportSpace(nowNanos);
        // before Persisted: a lost replica must not acknowledge entries that were not written
        losing.forEach(replica -> completions.post(new NodeInput.ReplicaLost(replica)));
        losing.clear();
        completions.post(new NodeInput.Persisted(highestTicket));
        quarantineCorrupt();
        return true;
    }

    // ---- space ---------------------------------------------------------------------------------

    /// Posts changes of the free space, for the journal and for each group's share.
    private void reportSpace(long nowNanos) {
        if (logs.isPressed()) {
            requestCompaction(nowNanos);
        }
        report(logs.isShort() ? Room.LITTLE : Room.ENOUGH);
        logs.takeShareChanges().forEach(completions::post);
    }

    private void report(Room now) {
        if (now != room) {
            log.info("Journal space: " + now);
            room = now;
            completions.post(new NodeInput.JournalRoom(now));
        }
    }

    /// Asks the groups to compact their logs, at most once a second.
    private void requestCompaction(long nowNanos) {
        if (!pressed || nowNanos - pressedNanos >= PRESS_NANOS) {
            pressed = true;
            pressedNanos = nowNanos;
            completions.post(new NodeInput.JournalPressed());
        }
    }

    /// Records the forced position before the lane goes idle (rule R5) and frees old segments, one
    /// part per call.
    private long idle(long nowNanos) {
        if (!idleWork && room == Room.ENOUGH) {
            return Long.MAX_VALUE;
        }
        long idleInNanos = writtenNanos + IDLE_AFTER_NANOS - nowNanos;
        if (idleInNanos > 0 && room == Room.ENOUGH) {
            return idleInNanos;
        }
        if (logs.idle()) {
            return 0;
        }
        idleWork = false;
        quarantineCorrupt();
        boolean written = commitAll(nowNanos);
        if (!written) {
            return FULL_RETRY_NANOS;
        }
        reportSpace(nowNanos);
        if (idleWork) {
            return 0;
        }
        return room == Room.ENOUGH ? Long.MAX_VALUE : FULL_RETRY_NANOS;
    }

    // ---- reading and quarantine ----------------------------------------------------------------

    private void answerReads() {
        for (ReadLog read : reads) {
            if (!lost.contains(read.group())) {
                answer(read);
            }
        }
        reads.clear();
    }

    private void answer(ReadLog read) {
        try {
            List<Entry> entries = logs.read(read.group(), read.fromIndex(), read.bytesMax());
            completions.post(new NodeInput.LogRead(read.group(), read.peer(), entries));
        } catch (LogStore.Unreadable damage) {
            lose(read.group(), sentence(damage));
        }
    }

    /// Puts the group's replica in quarantine (rule R7); the others go on.
    private void lose(GroupId group, String cause) {
        ReplicaId replica = logs.hosted(group);
        if (replica != null) {
            log.error("Data loss in " + group + ": " + cause, null);
            logs.quarantine(group, replica, cause);
            lose(new LostReplica(group, replica, cause));
        }
    }

    private void quarantineCorrupt() {
        LogStore.Corruption found = logs.quarantineCorrupt();
        found.damages().forEach(damage -> log.error(damage, null));
        found.lost().forEach(this::lose);
        uncommitted |= !found.damages().isEmpty();
    }

    private void lose(LostReplica replica) {
        lost.add(replica.group());
        losing.add(replica);
        uncommitted = true;
    }
}
