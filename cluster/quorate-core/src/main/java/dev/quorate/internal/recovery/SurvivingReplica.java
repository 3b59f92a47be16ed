package dev.quorate.internal.recovery;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.raft.Restored.Configured;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A replica as its stopped node has it on disk.
///
/// @param appliedIndex last entry whose effects the state machine has durably
public record SurvivingReplica(NodeId node, StoredReplica stored, long appliedIndex) {
    /// The replica's group.
    public GroupId group() {
        return stored.replica().group();
    }

    /// The replica and its node.
    public Member member() {
        return new Member(node, stored.replica().self());
    }

    /// The last entry of its log.
    public LogPosition last() {
        Restored log = stored.log();
        return log.terms().isEmpty()
                ? log.compacted()
                : new LogPosition(log.terms().getLast().term(), log.lastIndex());
    }

    /// The last entry that is known to be committed: only such entries are compacted or applied.
    public long committedIndex() {
        return Math.min(
                Math.max(appliedIndex, stored.log().compacted().index()), stored.log().lastIndex());
    }

    /// Whether a snapshot is being installed: log and state do not match until the next start has
    /// completed that.
    public boolean isInstalling() {
        return stored.log().installing() != null;
    }

    /// Whether the state machine lacks entries that the log no longer has.
    public boolean hasLostState() {
        return !isInstalling() && appliedIndex < stored.log().compacted().index();
    }

    /// Whether the log has all entries since the first, and they take no more than `bytesMax`.
    boolean hasWholeLog(Survivors survivors, long bytesMax) {
        long bytes = 0;
        for (long next = 1; next <= last().index(); ) {
            List<Entry> entries =
                    stored.log().compacted().index() == 0
                            ? survivors.read(node, group(), next)
                            : List.of();
            bytes += entries.stream().mapToLong(entry -> entry.payload().length()).sum();
            if (entries.isEmpty() || bytes > bytesMax) {
                return false;
            }
            next += entries.size();
        }
        return true;
    }

    /// The entries of its log, read as they are needed.
    public Stream<Entry> entries(Survivors survivors) {
        return Stream.iterate(
                        survivors.read(node, group(), stored.log().compacted().index() + 1),
                        some -> !some.isEmpty(),
                        some -> survivors.read(node, group(), some.getLast().index() + 1))
                .flatMap(List::stream);
    }

    /// Log time of an entry from the last compacted one on; 0 if unknown.
    public long stampMicros(Survivors survivors, long index) {
        if (index <= stored.log().compacted().index()) {
            return stored.log().compactedStampMicros();
        }
        return survivors.read(node, group(), index).stream()
                .mapToLong(Entry::stampMicros)
                .findFirst()
                .orElse(0);
    }

    /// The last index at which both logs are known to be equal (Raft's log matching); 0 for none.
    long commonIndex(SurvivingReplica other) {
        long first =
                Math.max(stored.log().compacted().index(), other.stored.log().compacted().index());
        for (long index = Math.min(last().index(), other.last().index()); index >= first; index--) {
            if (termAt(index) == other.termAt(index)) {
                return index;
            }
        }
        return 0;
    }

    private long termAt(long index) {
        long term = stored.log().compacted().term();
        for (Restored.TermStart start : stored.log().terms()) {
            term = start.index() <= index ? start.term() : term;
        }
        return term;
    }

    /// The configuration in force.
    public Configuration configuration() {
        return configurations().getLast().configuration();
    }

    /// The configurations in force at `index` and after it.
    public List<Configuration> configurationsFrom(long index) {
        List<Configured> all = configurations();
        int first = all.size() - 1;
        while (first > 0 && all.get(first).index() > index) {
            first--;
        }
        return all.subList(first, all.size()).stream().map(Configured::configuration).toList();
    }

    private List<Configured> configurations() {
        List<Configured> all = new ArrayList<>(stored.log().configurations());
        if (all.isEmpty() || all.getFirst().index() > 0) {
            all.addFirst(new Configured(0, Configuration.of(stored.replica().founders())));
        }
        return all;
    }
}
