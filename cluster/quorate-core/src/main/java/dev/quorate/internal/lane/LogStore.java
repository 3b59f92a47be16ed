package dev.quorate.internal.lane;

import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.core.NodeInput.JournalShare;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The durable logs of a node's replicas. Changes are collected, and durable after [#commit].
public interface LogStore {
    /// Collects a new replica.
    void create(ReplicaRecord replica);

    /// Collects a replica's vote and term, and entries, which replace all from the first one's
    /// index on.
    ///
    /// @param hardState null if it has not changed
    void append(GroupId group, @Nullable HardState hardState, List<Entry> entries);

    /// Collects that entries up to `index` are not needed any more.
    ///
    /// @param term of the entry at `index`
    /// @param configuration in force at `index`
    void compact(GroupId group, long index, long term, Configuration configuration);

    /// Collects that a fetched snapshot is about to replace the state machine (rule R4, step 2).
    void markInstalling(GroupId group, SnapshotMeta meta);

    /// Collects that the snapshot is installed and the log begins after it (rule R4, step 4).
    void installed(GroupId group, SnapshotMeta meta, Suffix suffix);

    /// What happens to the entries after an installed snapshot.
    enum Suffix {
        /// They match the snapshot and are kept.
        KEPT,
        /// They are deleted.
        DROPPED,
    }

    /// Collects the end of a replica, whose id is never used again (rule R6).
    void destroy(GroupId group, ReplicaId replica);

    /// Collects the quarantine of a replica that lost durable records (rule R7).
    void quarantine(GroupId group, ReplicaId replica, String cause);

    /// Collects the quarantine of replicas whose records were found corrupt since the last call.
    Corruption quarantineCorrupt();

    /// Corrupt records, found while live records were copied (rule R5).
    ///
    /// @param damages a sentence for each damage, also of records that are not needed any more
    /// @param lost replicas that lost records which they need
    record Corruption(List<String> damages, List<LostReplica> lost) {
        public Corruption {
            damages = List.copyOf(damages);
            lost = List.copyOf(lost);
        }
    }

    /// The group's replica, collected changes included; null for none.
    @Nullable ReplicaId hosted(GroupId group);

    /// Makes all collected changes durable.
    ///
    /// @throws NoSpace if the disk is full; commit again later
    /// @throws RuntimeException if the disk has failed: nothing more can be made durable
    void commit();

    /// Prepares files for later commits, by a small part. Called after each commit, because under
    /// load there is no idle time.
    default void prepare() {}

    /// Deletes spare files that are not needed, and lets later work empty mostly obsolete ones
    /// early.
    ///
    /// @return whether [#idle] has something to do
    default boolean shrink() {
        return false;
    }

    /// Begins to replace all files that may have records which are not needed. Commits and [#idle]
    /// do the work.
    default void beginPurge() {}

    /// Whether that has not ended.
    default boolean isPurging() {
        return false;
    }

    /// Does one part of the work for idle times.
    ///
    /// @return whether there is more to do
    boolean idle();

    /// Reads committed entries.
    ///
    /// @param bytesMax limit in bytes; one entry is always read
    /// @return consecutive entries; none if the first one was compacted or does not exist
    /// @throws Unreadable if an entry is corrupt: the replica must be put in quarantine
    List<Entry> read(GroupId group, long fromIndex, int bytesMax);

    /// Records that were once durable are missing or wrong.
    class Unreadable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// @param message the damage, as a sentence
        public Unreadable(String message) {
            super(message);
        }
    }

    /// Whether groups should compact their logs.
    boolean isPressed();

    /// Whether new load should be refused (rule R8).
    boolean isShort();

    /// Groups that have exceeded their share of the space, or returned below it, since the last
    /// call (rule R9).
    List<JournalShare> takeShareChanges();

    /// Position after the last forced record.
    JournalPosition end();
}
