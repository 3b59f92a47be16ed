package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routing table: the owner group of each vShard with its epoch, and the records of all groups.
///
/// Immutable. Look-ups take constant time: group ids are issued without gaps, so they index a list.
/// The record of a removed group stays, without members, because its id is never used again.
public final class RoutingTable {
    /// A table without groups.
    public static final RoutingTable EMPTY = empty();

    /// Maximum number of groups at a time, group 0 included.
    public static final int GROUPS_MAX = 4096;

    /// Maximum number of groups that may ever be created, also removed ones.
    static final int ISSUED_MAX = 65_536;

    /// Cluster version from which on removed groups do not count for [#GROUPS_MAX].
    static final int VERSION = Decision.VERSION;

    /// The highest [#shareOf]: the default number of groups.
    public static final int SHARE_MAX = 16;

    private static final int NONE = -1;

    /// Number of vShards whose owners are copied together when one of them changes. Copying the
    /// whole table for each of the 1024 founding changes would copy 12 MB at every start.
    private static final int CHUNK = 32;

    private final List<GroupInfo> issued;
    private final List<GroupInfo> groups;
    private final int[][] owners;
    private final long[][] epochs;

    /// The first and the last epoch of any vShard. All have the first one until one has moved.
    private final long firstEpoch;

    private final long lastEpoch;

    /// The number of vShards of each group, by id; counted at the first use.
    private volatile int @Nullable [] sizes;

    private RoutingTable(
            List<GroupInfo> issued,
            int[][] owners,
            long[][] epochs,
            long firstEpoch,
            long lastEpoch) {
        this.issued = issued;
        groups =
                issued.stream().anyMatch(GroupInfo::isRemoved)
                        ? issued.stream().filter(group -> !group.isRemoved()).toList()
                        : issued;
        this.owners = owners;
        this.epochs = epochs;
        this.firstEpoch = firstEpoch;
        this.lastEpoch = lastEpoch;
    }

    /// The group that owns the vShard, or null before the cluster was founded.
    public @Nullable GroupId groupOf(VShardId vshard) {
        int owner = owner(vshard.value());
        return owner == NONE ? null : issued.get(owner).id();
    }

    /// The epoch since which the vShard has its owner; 0 without an owner.
    public long epochOf(VShardId vshard) {
        return epochs[vshard.value() / CHUNK][vshard.value() % CHUNK];
    }

    /// Whether any vShard has ever moved.
    public boolean hasMoves() {
        return lastEpoch > firstEpoch;
    }

    /// Whether the group has owned the vShard since the cluster was founded. Also true as long as
    /// this table knows no owner.
    public boolean isFirstOwner(GroupId group, VShardId vshard) {
        GroupId owner = groupOf(vshard);
        return owner == null || (owner.equals(group) && epochOf(vshard) == firstEpoch);
    }

    /// The record of the group; null if there is no such group.
    public @Nullable GroupInfo group(GroupId id) {
        GroupInfo known = id.value() < issued.size() ? issued.get((int) id.value()) : null;
        return known == null || known.isRemoved() ? null : known;
    }

    /// Whether the group was removed.
    public boolean isRemoved(GroupId id) {
        return id.value() < issued.size() && issued.get((int) id.value()).isRemoved();
    }

    /// Why no further group can be created in a cluster of this version; null if one can.
    public @Nullable String whyFull(int version) {
        int count = version >= VERSION ? groups.size() : issued.size();
        if (count >= GROUPS_MAX) {
            return "a cluster has at most " + GROUPS_MAX + " groups";
        }
        return issued.size() < ISSUED_MAX
                ? null
                : "the cluster has already created " + ISSUED_MAX + " groups";
    }

    /// The id of the next group that is created.
    public GroupId nextGroup() {
        return new GroupId(issued.size());
    }

    /// The records of all groups that were ever created, by id.
    public List<GroupInfo> issued() {
        return issued;
    }

    /// All groups by ascending id, group 0 first.
    public List<GroupInfo> groups() {
        return groups;
    }

    /// The vShards that the group owns, ascending.
    public List<VShardId> vshardsOf(GroupId group) {
        List<VShardId> owned = new ArrayList<>();
        for (int v = 0; v < VShardId.COUNT; v++) {
            if (owner(v) != NONE && owner(v) == group.value()) {
                owned.add(new VShardId(v));
            }
        }
        return List.copyOf(owned);
    }

    /// The number of vShards that the group owns.
    public int sizeOf(GroupId group) {
        int[] known = sizes;
        if (known == null) {
            known = new int[issued.size()];
            for (int v = 0; v < VShardId.COUNT; v++) {
                if (owner(v) != NONE) {
                    known[owner(v)]++;
                }
            }
            sizes = known;
        }
        return group.value() < known.length ? known[(int) group.value()] : 0;
    }

    /// For how many data groups this one has the vShards, from 1 to [#SHARE_MAX]. Its budgets are
    /// that multiple of the usual ones (rule G11).
    public int shareOf(GroupId group) {
        return Math.clamp(
                (long) sizeOf(group) * (groups.size() - 1) / VShardId.COUNT, 1, SHARE_MAX);
    }

    /// A copy with the group replaced, or added if its id is the next one.
    public RoutingTable with(GroupInfo group) {
        int at = (int) group.id().value();
        if (group.id().value() > issued.size() || at >= ISSUED_MAX) {
            throw new IllegalArgumentException(
                    "group ids must be consecutive: after "
                            + issued.size()
                            + " groups the next one cannot be "
                            + group.id());
        }
        List<GroupInfo> next = new ArrayList<>(issued);
        if (at < issued.size()) {
            next.set(at, group);
        } else {
            next.add(group);
        }
        return new RoutingTable(List.copyOf(next), owners, epochs, firstEpoch, lastEpoch);
    }

    /// A copy without the group, which owns no vShard.
    ///
    /// @param index entry of group 0's log that removes it
    public RoutingTable without(GroupId group, long index) {
        return with(GroupInfo.removed(group, index));
    }

    /// A copy with the vShard owned by an existing data group.
    public RoutingTable with(VShardId vshard, GroupId group, long epoch) {
        if (group(group) == null || group.equals(GroupId.METADATA) || epoch < 1) {
            throw new IllegalArgumentException(
                    vshard + " cannot belong to " + group + " at epoch " + epoch);
        }
        int chunk = vshard.value() / CHUNK;
        int[][] nextOwners = owners.clone();
        long[][] nextEpochs = epochs.clone();
        nextOwners[chunk] = owners[chunk].clone();
        nextEpochs[chunk] = epochs[chunk].clone();
        nextOwners[chunk][vshard.value() % CHUNK] = (int) group.value();
        nextEpochs[chunk][vshard.value() % CHUNK] = epoch;
        return new RoutingTable(
                issued,
                nextOwners,
                nextEpochs,
                firstEpoch == 0 ? epoch : Math.min(firstEpoch, epoch),
                Math.max(lastEpoch, epoch));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof RoutingTable that
                && issued.equals(that.issued)
                && Arrays.deepEquals(owners, that.owners)
                && Arrays.deepEquals(epochs, that.epochs);
    }

    @Override
    public int hashCode() {
        return 31 * issued.hashCode() + Arrays.deepHashCode(epochs);
    }

    @Override
    public String toString() {
        return "RoutingTable[" + groups.size() + " groups]";
    }

    private static RoutingTable empty() {
        int[][] owners = new int[VShardId.COUNT / CHUNK][CHUNK];
        for (int[] chunk : owners) {
            Arrays.fill(chunk, NONE);
        }
        return new RoutingTable(List.of(), owners, new long[VShardId.COUNT / CHUNK][CHUNK], 0, 0);
    }

    private int owner(int vshard) {
        return owners[vshard / CHUNK][vshard % CHUNK];
    }
}
