package dev.quorate.internal.node.recovery;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.storage.Journal;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.function.Function;

/// Writes a decision to the journals of stopped nodes. Repeated after a crash, it gives the same
/// logs.
public final class RecoveryWriter {
    private static final int ENTRIES_AT_ONCE = 4096;
    private static final int BYTES_AT_ONCE = 1 << 20;

    private RecoveryWriter() {}

    /// Writes all entries.
    ///
    /// @param journals the open journal of each survivor
    public static void write(RecoveryDecision decision, Function<NodeId, Journal> journals) {
        for (GroupStep step : decision.plan().steps()) {
            write(journals.apply(step.leader().node()), step);
        }
        for (LogExtension extension : decision.extensions()) {
            Journal leader = journals.apply(extension.node());
            append(leader, extension, extension.entries());
            extension
                    .followers()
                    .forEach((node, from) -> copy(leader, journals.apply(node), extension, from));
        }
        for (RecoveryDecision.Dropped replica : decision.dropped()) {
            Journal journal = journals.apply(replica.member().node());
            if (replica.member().replica().equals(journal.hosted(replica.group()))) {
                journal.destroy(replica.group(), replica.member().replica());
                journal.commit();
            }
        }
    }

    private static void copy(Journal leader, Journal follower, LogExtension extension, long from) {
        for (long next = from; next <= extension.entries().getLast().index(); ) {
            List<Entry> entries = leader.read(extension.group(), next, BYTES_AT_ONCE);
            append(follower, extension, entries);
            next = entries.getLast().index() + 1;
        }
    }

    private static void append(Journal journal, LogExtension extension, List<Entry> entries) {
        HardState state =
                new HardState(
                        extension.entries().getLast().term(),
                        null,
                        recovered(journal, extension.group()).hardState().promisedNanos());
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).sizeBytes();
            if (bytes >= BYTES_AT_ONCE || i == entries.size() - 1) {
                journal.append(extension.group(), state, entries.subList(first, i + 1));
                journal.commit();
                first = i + 1;
                bytes = 0;
            }
        }
    }

    static void write(Journal journal, GroupStep step) {
        GroupId group = step.group();
        ReplicaId hosted = journal.hosted(group);
        boolean isCreated = step.isNew() && !step.leader().replica().equals(hosted);
        if (isCreated) {
            if (hosted != null) {
                journal.destroy(group, hosted); // the group had removed it
            }
            journal.create(
                    new ReplicaRecord(group, step.leader().replica(), List.of(step.leader())));
            journal.commit();
        }
        // the journal has recovered the log of the earlier replica
        Restored log = isCreated ? Restored.NOTHING : recovered(journal, group);
        LogPosition last =
                log.terms().isEmpty()
                        ? log.compacted()
                        : new LogPosition(log.terms().getLast().term(), log.lastIndex());
        long stampMicros = log.lastStampMicros();
        HardState state =
                new HardState(
                        Math.max(step.configured().term(), log.hardState().term()),
                        null,
                        log.hardState().promisedNanos());
        List<Entry> entries = step.after(last, stampMicros, ENTRIES_AT_ONCE);
        while (!entries.isEmpty()) {
            journal.append(group, state, entries);
            journal.commit();
            last = entries.getLast().position();
            stampMicros = entries.getLast().stampMicros();
            entries = step.after(last, stampMicros, ENTRIES_AT_ONCE);
        }
    }

    private static Restored recovered(Journal journal, GroupId group) {
        return journal.recovered().stream()
                .filter(stored -> stored.replica().group().equals(group))
                .map(StoredReplica::log)
                .findFirst()
                .orElse(Restored.NOTHING);
    }
}
