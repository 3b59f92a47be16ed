package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the simulator recorded of one group on all nodes.
public final class GroupFacts {
    /// An entry's content and the term of the entry before it.
    private record Content(long hash, long previousTerm) {}

    public final GroupId group;
    final Map<Long, ReplicaId> leaders = new TreeMap<>();
    public final Map<ReplicaId, ReplicaFacts> replicas = new TreeMap<>();

    /// Entries that some node treated as committed.
    public final LogModel committed = new LogModel();

    /// For each committed entry an upper bound of the term in which it was committed.
    private long[] committedBy = new long[64];

    /// Last index of the committed log that a quorum was seen to hold.
    public long quorumHolds;

    /// Hashes of snapshotted and restored states, by their log index.
    public final Map<Long, Long> frozen = new TreeMap<>();

    private final Map<LogPosition, Content> contents = new HashMap<>();
    private final Map<LogPosition, Configuration> proposedConfigurations = new HashMap<>();
    private final TreeMap<Long, Configuration> committedConfigurations = new TreeMap<>();

    public GroupFacts(GroupId group, List<Member> founders) {
        this.group = group;
        committedConfigurations.put(0L, Configuration.of(founders));
    }

    public ReplicaFacts replica(ReplicaId id, NodeId node) {
        return replicas.computeIfAbsent(id, _ -> new ReplicaFacts(id, node, configurationAt(0)));
    }

    // ---- configurations ------------------------------------------------------------------------

    public Configuration founders() {
        return configurationAt(0);
    }

    /// The configuration in force at `index` of the committed log.
    public Configuration configurationAt(long index) {
        return committedConfigurations.floorEntry(index).getValue();
    }

    /// The latest committed configuration.
    public Configuration configuration() {
        return committedConfigurations.lastEntry().getValue();
    }

    /// Members of the latest committed configuration.
    public List<Member> members() {
        return configuration().everyone();
    }

    // ---- contents ------------------------------------------------------------------------------

    /// Records an entry and checks log matching (§5.3): entries with the same index and term have
    /// the same content and the same previous entry on all replicas.
    ///
    /// @return whether log matching holds
    boolean matches(Entry entry, long previousTerm) {
        Content content = new Content(SimTrace.hashOf(entry), previousTerm);
        Content before = contents.putIfAbsent(entry.position(), content);
        if (before == null && entry.kind() == Entry.Kind.CONFIGURATION) {
            proposedConfigurations.put(entry.position(), Configuration.decode(entry.payload()));
        }
        return before == null || before.equals(content);
    }

    /// The content of an entry that some replica wrote, or 0.
    long contentOf(long term, long index) {
        Content content = contents.get(new LogPosition(term, index));
        return content == null ? 0 : content.hash();
    }

    /// Records the next committed entry.
    ///
    /// @param byTerm upper bound of the term in which the entry was committed
    void commit(long term, long hash, long byTerm) {
        int at = (int) committed.lastIndex();
        if (at == committedBy.length) {
            committedBy = Arrays.copyOf(committedBy, at * 2);
        }
        committedBy[at] = byTerm;
        committed.add(term, hash);
        long index = committed.lastIndex();
        Configuration next = proposedConfigurations.get(new LogPosition(term, index));
        if (next != null) {
            committedConfigurations.put(index, next);
        }
    }

    /// The first entry that was committed before `term` and is missing in this log; 0 if there is
    /// none.
    long firstMissing(LogModel log, long term) {
        for (long index = committed.lastIndex(); index >= 1; index--) {
            if (committedBy[(int) index - 1] < term) {
                // by log matching, a log with this entry has all earlier ones
                return log.holds(index, committed.termAt(index)) ? 0 : index;
            }
        }
        return 0;
    }

    /// Whether a quorum of this configuration holds the entry durably, or once did.
    boolean isHeld(Configuration by, long index, long term) {
        return by.hasQuorum(id -> {
            ReplicaFacts replica = replicas.get(id);
            return replica != null
                    && (replica.durable.holds(index, term) || replica.promised.holds(index, term));
        });
    }

    /// Whether too few other replicas hold an entry that this one lost without noticing. If so, its
    /// vote could elect a leader without the entry.
    public boolean hasUnsafeLoss(ReplicaFacts replica) {
        long most = replica.promised.commonWith(committed);
        for (ReplicaFacts other : replicas.values()) {
            if (other != replica && !other.gone) {
                most = Math.max(most, replica.promised.commonWith(other.written));
            }
        }
        long index = most;
        long term = replica.promised.termAt(index);
        return index > replica.durable.commonWith(replica.promised)
                && !configuration()
                        .hasQuorum(id -> {
                            ReplicaFacts holder = replicas.get(id);
                            return holder != null
                                    && !holder.gone
                                    && holder.durable.holds(index, term);
                        });
    }

    /// The replica of a member; null if it has not been created yet.
    public @Nullable ReplicaFacts replicaOf(Member member) {
        return replicas.get(member.replica());
    }
}
