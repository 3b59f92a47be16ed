package dev.quorate.internal.storage;

import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.core.NodeInput.JournalShare;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.lane.LogStore;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.storage.journal.BatchWriter;
import dev.quorate.internal.storage.journal.GroupQuota;
import dev.quorate.internal.storage.journal.LogReader;
import dev.quorate.internal.storage.journal.Pending;
import dev.quorate.internal.storage.journal.PendingBatch;
import dev.quorate.internal.storage.journal.Reclaim;
import dev.quorate.internal.storage.journal.RecordCounts;
import dev.quorate.internal.storage.journal.RecordFormat;
import dev.quorate.internal.storage.journal.Recovery;
import dev.quorate.internal.storage.journal.Replay;
import dev.quorate.internal.storage.journal.ReplicaLog;
import dev.quorate.internal.storage.journal.SegmentTable;
import dev.quorate.internal.types.GroupTable;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Append-only log of all replicas of a node: terms, votes, entries.
///
/// [#create], [#append], [#compact] and the other methods that change a replica only collect
/// records; [#commit] makes them durable with one force, however many groups they belong to. The
/// caller limits how much it collects before it commits.
///
/// A failed write or force makes the journal unusable: every later call throws, because the kernel
/// may have dropped dirty pages. A full disk is detected before anything is written, and the
/// collected batch is kept for the next commit (rule R8).
///
/// Blocking, not thread-safe: one lane owns it. Reads no clock and starts no thread.
public final class Journal implements LogStore, AutoCloseable {
    private final JournalOptions options;
    private final SegmentTable segments;
    private final Map<GroupId, ReplicaLog> logs;

    /// The logs that were written to, for a quick lookup. None is ever removed.
    private final GroupTable<ReplicaLog> written = new GroupTable<>();

    private final List<StoredReplica> recovered;
    private List<GoneReplica> gone;
    private final List<JournalDamage> damages;
    private final BatchWriter writer;
    private final RecordCounts accounts;
    private final Reclaim reclaim;
    private final LogReader reader;
    private final GroupQuota shares;
    private final PendingBatch pending = new PendingBatch();
    private boolean forcedIsStated = true;
    private boolean atHardLimit;
    private @Nullable String unusable;

    private Journal(Disk disk, JournalOptions options, Recovery recovery) {
        this.options = options;
        segments = recovery.segments();
        logs = recovery.logs();
        recovered = List.copyOf(recovery.found().stored());
        damages = List.copyOf(recovery.found().damages());
        writer = new BatchWriter(disk, segments, options);
        accounts = new RecordCounts(options, segments, logs);
        reclaim = new Reclaim(disk, options, segments, logs, accounts);
        reader = new LogReader(disk, segments);
        shares = new GroupQuota(options, logs.values());
        gone = quarantined(recovery.found());
    }

    /// Quarantines the replicas that lost records, durably (rule R7).
    private List<GoneReplica> quarantined(Replay.Result found) {
        TreeSet<GoneReplica> all = new TreeSet<>(found.gone());
        for (Replay.Lost lost : found.lost()) {
            ReplicaId replica = lost.replica();
            if (replica != null) {
                String cause = RecordFormat.shortened(lost.damage().sentence());
                quarantine(lost.group(), replica, cause);
                all.add(new GoneReplica(lost.group(), replica, GoneReplica.End.QUARANTINED, cause));
            }
        }
        commit();
        return List.copyOf(all);
    }

    /// Recovers the journal in `disk`, verifying every checksum, or creates an empty one. Of the
    /// records that were not forced before a crash, a prefix may have survived.
    ///
    /// Records that were once forced may be missing or damaged (rule R5): [#damages()] lists such
    /// places, and replicas that may have lost records are quarantined durably (rule R7).
    ///
    /// @throws Disk.DiskFull if there is no room for the first segment or for the records of
    ///   quarantine; an existing journal continues in its newest segment if necessary
    /// @throws Disk.StorageFailure if the disk reports an error, or holds another node's journal
    public static Journal open(Disk disk, JournalOptions options) {
        return new Journal(disk, options, Recovery.of(disk, options));
    }

    /// Recovered state, one per hosted replica, by group id.
    public List<StoredReplica> recovered() {
        return recovered;
    }

    /// Replicas that were on this node and must never return, by group and replica id.
    public List<GoneReplica> gone() {
        return gone;
    }

    /// Damage found by recovery. Replicas that lost every record are not listed: see
    /// [#quarantineMissing].
    public List<JournalDamage> damages() {
        return damages;
    }

    /// Collects the creation of a replica. Repeating it replaces the record and keeps the log.
    ///
    /// @throws IllegalArgumentException if the replica has more than 64 founders, was destroyed or
    ///   quarantined here before, or another replica of the group is hosted; nothing was collected
    @Override
    public void create(ReplicaRecord replica) {
        requireUsable();
        ReplicaLog log = logs.computeIfAbsent(replica.group(), ReplicaLog::new);
        JournalRecord.Before before = log.pendingState().created(replica);
        collect(log, new JournalRecord.ReplicaCreated(replica, before));
    }

    /// Collects a replica's hard state and the new end of its log.
    ///
    /// @param hardState null when it has not changed
    /// @param entries consecutive; they replace everything from the first one's index on; may be
    ///   empty; the list must not change before the commit
    /// @throws EntryTooLarge if an entry exceeds the journal's limit; nothing was collected
    /// @throws IllegalArgumentException if the group was not created, or the entries leave a gap or
    ///   overlap the compacted part; nothing was collected
    @Override
    public void append(GroupId group, @Nullable HardState hardState, List<Entry> entries) {
        requireUsable();
        ReplicaLog log = log(group);
        if (!entries.isEmpty()) {
            PendingBatch.requireValid(group, entries, options.entryBytesMax());
        }
        log.pendingState().appended(group, entries);
        pending.add(new Pending.Append(log, hardState, entries));
    }

    /// Collects that a group's entries up to (`term`, `index`) are not needed any more. An index
    /// that is already compacted changes nothing.
    ///
    /// @param configuration in force at `index`
    /// @throws IllegalArgumentException if the log does not reach `index`
    @Override
    public void compact(GroupId group, long index, long term, Configuration configuration) {
        requireUsable();
        ReplicaLog log = log(group);
        if (log.pendingState().compacted(group, index)) {
            collect(
                    log,
                    new JournalRecord.LogBegins(
                            group,
                            JournalRecord.Beginning.COMPACTED,
                            new LogPosition(term, index),
                            log.pendingState().lastStampMicros(),
                            configuration));
        }
    }

    /// Collects that a snapshot is about to replace the group's state machine (rule R4, step 2).
    /// Until [#installed], a restart finds this mark in
    /// [dev.quorate.internal.raft.Restored#installing()].
    ///
    /// @throws IllegalArgumentException if the log begins after the snapshot
    @Override
    public void markInstalling(GroupId group, SnapshotMeta meta) {
        requireUsable();
        ReplicaLog log = log(group);
        log.pendingState().installBegun(group, meta);
        collect(log, new JournalRecord.InstallBegun(group, meta));
    }

    /// @throws IllegalArgumentException if no installation was begun, or entries after the snapshot
    ///   are to be kept but the log does not reach the snapshot
    @Override
    public void installed(GroupId group, SnapshotMeta meta, Suffix suffix) {
        requireUsable();
        ReplicaLog log = log(group);
        JournalRecord.Beginning beginning =
                suffix == Suffix.KEPT
                        ? JournalRecord.Beginning.INSTALLED
                        : JournalRecord.Beginning.INSTALLED_ALONE;
        log.pendingState().installed(group, meta, beginning);
        collect(
                log,
                new JournalRecord.LogBegins(
                        group,
                        beginning,
                        meta.position(),
                        meta.stampMicros(),
                        meta.configuration()));
    }

    @Override
    public void destroy(GroupId group, ReplicaId replica) {
        requireUsable();
        ReplicaLog log = logs.computeIfAbsent(group, ReplicaLog::new);
        JournalRecord.Before before = log.pendingState().destroyed(replica);
        collect(log, new JournalRecord.ReplicasGone(group, log.pendingState().gone(), before));
    }

    /// Collects the quarantine of a replica that lost durable records (rule R7): its log is dropped
    /// if it is hosted, [#create] refuses its id for ever, and [#gone] lists it.
    ///
    /// @param cause for operators; cut to the length that fits a record
    @Override
    public void quarantine(GroupId group, ReplicaId replica, String cause) {
        requireUsable();
        ReplicaLog log = logs.computeIfAbsent(group, ReplicaLog::new);
        ReplicaId earlier = log.pendingState().quarantined();
        if (earlier != null && !earlier.equals(replica)) {
            log.pendingState().destroyed(earlier);
            collect(
                    log,
                    new JournalRecord.ReplicasGone(
                            group, log.pendingState().gone(), JournalRecord.Before.STANDS));
        }
        JournalRecord.Before before = log.pendingState().quarantined(replica);
        String shortened = RecordFormat.shortened(cause);
        collect(log, new JournalRecord.ReplicaQuarantined(group, replica, shortened, before));
    }

    /// Quarantines, durably, replicas that this node hosts according to other files, but of which
    /// the journal has no record: they lost everything (rule R7). Called once, after the start.
    ///
    /// @param known the replica of each group that this node hosts, by group id
    /// @throws Disk.DiskFull if there is no room for the records of quarantine
    public void quarantineMissing(SortedMap<GroupId, ReplicaId> known) {
        TreeSet<GoneReplica> all = new TreeSet<>(gone);
        known.forEach((group, replica) -> {
            ReplicaLog log = logs.get(group);
            if (log == null || !log.pendingState().hasRecordOf(replica)) {
                String cause = "the journal has lost all records of " + replica;
                quarantine(group, replica, cause);
                all.add(new GoneReplica(group, replica, GoneReplica.End.QUARANTINED, cause));
            }
        });
        commit();
        gone = List.copyOf(all);
    }

    /// Reports damage that was found while live records were copied out of old segments, and
    /// collects the quarantine of the affected replicas. Called after each commit and each [#idle];
    /// until then no more segments are reclaimed.
    @Override
    public Corruption quarantineCorrupt() {
        requireUsable();
        List<LostReplica> lost = new ArrayList<>();
        for (Reclaim.Rotten rotten : reclaim.takeRotten()) {
            ReplicaLog log = rotten.log();
            String cause = RecordFormat.shortened(rotten.damage().sentence());
            ReplicaId replica = log.hosted();
            if (rotten.hosted() && replica != null && replica.equals(hosted(log.group()))) {
                quarantine(log.group(), replica, cause);
                lost.add(new LostReplica(log.group(), replica, cause));
            }
            if (rotten.others()) {
                log.pendingState()
                        .formerReplicaRecords(log.group(), cause)
                        .forEach(record -> collect(log, record));
            }
        }
        return new Corruption(
                reclaim.takeDamages().stream().map(JournalDamage::sentence).toList(), lost);
    }

    @Override
    public @Nullable ReplicaId hosted(GroupId group) {
        ReplicaLog log = logs.get(group);
        return log == null ? null : log.pendingState().hosted();
    }

    /// Writes and forces all records collected since the last commit. They are durable on return.
    ///
    /// @throws Disk.DiskFull if there is no room; collected records are kept, commit again later
    /// @throws Disk.StorageFailure if the disk failed; the journal is unusable from then on
    @Override
    public void commit() {
        requireUsable();
        if (pending.isEmpty()) {
            return;
        }
        if (!isProvided()) {
            makeRoom();
            provide();
        }
        writeBatch(pending.all());
        pending.clear();
    }

    /// Background work for idle times: records how far the journal was forced (R5), prepares
    /// segments, frees old ones.
    ///
    /// @return whether there is more to do
    /// @throws Disk.StorageFailure if the disk failed; the journal is unusable from then on
    @Override
    public boolean idle() {
        prepare();
        boolean reclaims = segments.hasSpare() && reclaim.isDue();
        if (pending.isEmpty() && (reclaims || !forcedIsStated)) {
            settle(reclaims);
        }
        return segments.lacksSpares()
                || (pending.isEmpty() && reclaims && segments.hasSpare() && reclaim.isDue());
    }

    @Override
    public void prepare() {
        requireUsable();
        try {
            segments.prepare();
            if (segments.isPurgeAwaitingSegment() && pending.isEmpty()) {
                writer.startSegment();
                segments.purgeBeforeCurrent();
                writeBatch(List.of());
            }
        } catch (Disk.StorageFailure e) {
            throw failed(e);
        }
    }

    @Override
    public void beginPurge() {
        requireUsable();
        try {
            segments.beginPurge();
        } catch (Disk.StorageFailure e) {
            throw failed(e);
        }
    }

    @Override
    public boolean isPurging() {
        return segments.isPurging();
    }

    @Override
    public boolean shrink() {
        requireUsable();
        try {
            segments.deleteSurplusSpares();
        } catch (Disk.StorageFailure e) {
            throw failed(e);
        }
        reclaim.hurry();
        return reclaim.isDue();
    }

    /// @throws JournalDamaged if an entry is unreadable; the journal stays usable
    @Override
    public List<Entry> read(GroupId group, long fromIndex, int bytesMax) {
        requireUsable();
        ReplicaLog log = logs.get(group);
        return log == null ? List.of() : reader.read(log, fromIndex, bytesMax);
    }

    /// Position after the last forced record of any group. After a start: after the last record
    /// found, or [JournalPosition#ALL] if the journal is new, or damaged and its losses are
    /// quarantined. Only other nodes can notice records lost beyond this position (R25).
    @Override
    public JournalPosition end() {
        return segments.end();
    }

    /// Bytes of all segments in use, without spares.
    public long totalBytes() {
        return segments.totalBytes();
    }

    /// Bytes of all live records: those that are still needed.
    public long liveBytes() {
        return segments.liveBytes();
    }

    /// Whether the last preallocation succeeded, so that commits with entries are not about to fail
    /// for lack of space.
    public boolean hasHeadroom() {
        return !segments.isFull() && !atHardLimit;
    }

    /// Whether groups should compact their logs: the journal exceeds its budget although all free
    /// segments were reclaimed, or has no headroom.
    @Override
    public boolean isPressed() {
        return !hasHeadroom() || segments.totalBytes() > options.budgetBytes();
    }

    /// Whether new load should be refused: the journal is far above its budget, or has no headroom
    /// (the soft limit of rule R8).
    @Override
    public boolean isShort() {
        return !hasHeadroom() || segments.totalBytes() > options.softBytes();
    }

    @Override
    public List<JournalShare> takeShareChanges() {
        return shares.takeChanges();
    }

    /// Records how far the journal was forced, if there is room, and closes it. Uncommitted records
    /// are dropped.
    @Override
    public void close() {
        if (unusable == null) {
            if (!forcedIsStated) {
                settle(false);
            }
            unusable = "the journal is closed";
        }
    }

    /// Records the end of the forced part twice: in the segment if it has room, and in a file.
    private void settle(boolean reclaims) {
        if (reclaims || writer.fits(RecordFormat.BATCH_BYTES)) {
            writeBatch(List.of());
        } else {
            forcedIsStated = true;
        }
        try {
            segments.tailMarker().remember(segments.current().sequence(), segments.current().end());
        } catch (RuntimeException e) {
            throw failed(e);
        }
    }

    private boolean isProvided() {
        try {
            provide();
            return true;
        } catch (Disk.DiskFull _) {
            return false;
        }
    }

    private void provide() {
        int started = pending.segmentsStarted(options.segmentBytes(), segments.current().end());
        boolean anyEntries = pending.hasEntries();
        long bytes = segments.totalBytes() + (long) started * options.segmentBytes();
        atHardLimit = anyEntries && started > 0 && bytes > options.hardBytes();
        if (atHardLimit) {
            throw new Disk.DiskFull(
                    "the journal would have %d bytes, at most %d are allowed"
                            .formatted(bytes, options.hardBytes()));
        }
        try {
            // batches with entries leave one spare as a reserve: hard states, compactions and
            // copies use it while the disk is full (rule R8)
            segments.provide(started + (anyEntries ? 1 : 0));
        } catch (Disk.StorageFailure e) {
            throw failed(e);
        }
    }

    private void writeBatch(List<Pending> batch) {
        try {
            writer.batch();
            for (Pending next : batch) {
                write(next);
            }
            long oldestBefore = segments.oldest().sequence();
            long oldestNeeded = reclaim.write(writer);
            accounts.wrote(writer.bytesInBatch());
            if (batch.isEmpty()) {
                accounts.writeIfOpen(writer);
            } else {
                accounts.writeIfDue(writer);
            }
            writer.finish();
            forcedIsStated = writer.isOnlyStatement();
            if (oldestNeeded != oldestBefore) {
                segments.retire(oldestNeeded);
            }
        } catch (RuntimeException e) {
            throw failed(e);
        }
    }

    private void write(Pending next) {
        switch (next) {
            case Pending.Append(var log, var hardState, var entries) -> {
                long group = log.group().value();
                if (hardState != null) {
                    int ordinal = accounts.next(log);
                    log.hardState(writer.hardState(group, hardState, ordinal), segments);
                }
                for (int i = 0; i < entries.size(); i++) {
                    Entry entry = entries.get(i);
                    long location = writer.entry(group, entry, accounts.next(log));
                    log.appended(entry.index(), location, segments);
                }
                shares.look(log);
            }
            case Pending.Other(var log, var record) -> {
                log.take(record, writer.record(record, accounts.next(log)), segments);
                shares.look(log);
            }
        }
    }

    /// When the disk is full: writes records that free space before all others, then frees it.
    private void makeRoom() {
        List<Pending> ahead = pending.recordsThatFreeSpace(options.segmentBytes());
        boolean room = segments.hasSpare() || writer.fits(Pending.bytesOf(ahead));
        if (room && (!ahead.isEmpty() || reclaim.isDue())) {
            writeBatch(ahead);
            pending.removeAll(ahead);
        }
    }

    private void collect(ReplicaLog log, JournalRecord record) {
        pending.add(new Pending.Other(log, record));
    }

    private ReplicaLog log(GroupId group) {
        return written.computeIfAbsent(group, this::created);
    }

    private ReplicaLog created(GroupId group) {
        ReplicaLog log = logs.get(group);
        if (log == null) {
            throw new IllegalArgumentException(group + " was never created in this journal");
        }
        return log;
    }

    private void requireUsable() {
        if (unusable != null) {
            throw new Disk.StorageFailure(unusable);
        }
    }

    private RuntimeException failed(RuntimeException cause) {
        unusable = "the journal failed and is not used any more: " + cause.getMessage();
        return cause;
    }
}
