package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.check.CheckRecord;
import dev.quorate.check.Mismatch;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.RejectedException;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the replicas of the data groups, and repairs them (`docs/operations/check.md`). The
/// groups' leaders do the work, also if this node stops. Requests block; they throw a
/// [dev.quorate.node.RejectedException] or an [dev.quorate.node.UnknownException] if group 0
/// refuses or does not reply. Thread-safe.
///
/// ```java
/// ReplicaChecks checks = node.checks();
/// if (checks.await(checks.requestAll(), Duration.ofHours(1))) {
///     checks.mismatches().forEach((group, found) -> alert(Mismatch.message(group, found)));
/// }
/// ```
public final class ReplicaChecks {
    private static final int BATCH_MAX = 256;

    private final GroupZero zero;
    private final MetadataClient metadata;

    /// Used by [dev.quorate.node.Quorate].
    public ReplicaChecks(GroupZero zero, NodeBoot self) {
        this.zero = zero;
        metadata = new MetadataClient(zero, self);
    }

    /// The state of one group's checks.
    ///
    /// @param isPending whether a requested check or a repair has not ended: the record is older
    ///   then
    /// @param repair the last one; null if there was none
    public record GroupReport(
            GroupId group, boolean isPending, CheckRecord record, @Nullable Repair repair) {}

    /// The state of all data groups.
    ///
    /// @param index the last entry of group 0 that this node has applied
    public record Overview(long index, List<GroupReport> groups) {}

    private static List<GroupId> groupsIn(MetadataView view) {
        return view.routing().groups().stream()
                .map(GroupInfo::id)
                .filter(id -> !id.equals(GroupId.METADATA))
                .toList();
    }

    /// What group 0 has recorded, as far as this node has applied it.
    public Overview overview() {
        CheckTable table = new CheckTable(metadata.view());
        Set<GroupId> pending = Set.copyOf(table.requested());
        return new Overview(
                table.view().index(),
                groupsIn(table.view()).stream()
                        .map(id ->
                                new GroupReport(
                                        id,
                                        pending.contains(id),
                                        table.record(id),
                                        table.repair(id)))
                        .toList());
    }

    /// The groups whose replicas are known to differ.
    public SortedMap<GroupId, List<Mismatch>> mismatches() {
        SortedMap<GroupId, List<Mismatch>> all = new TreeMap<>();
        overview().groups().forEach(one -> all.put(one.group(), one.record().mismatches()));
        all.values().removeIf(List::isEmpty);
        return all;
    }

    /// Starts a comparison of the states of all data groups.
    ///
    /// @return these groups
    public List<GroupId> requestAll() {
        List<GroupId> all = groupsIn(current().view());
        request(all);
        return all;
    }

    /// Starts a comparison of the states of these groups.
    ///
    /// @throws IllegalArgumentException if one is no data group
    public void request(List<GroupId> groups) {
        Set<GroupId> known = Set.copyOf(groupsIn(current().view()));
        for (GroupId group : groups) {
            if (!known.contains(group)) {
                throw new IllegalArgumentException("there is no data group " + group);
            }
        }
        batches(groups.stream().map(CheckTable::requesting)).forEach(metadata::commit);
    }

    /// Starts to replace the states of these groups on all other nodes with those on `source`. Each
    /// node first saves its state in its directory `replaced/`. Supersedes repairs that are
    /// running.
    ///
    /// @throws IllegalArgumentException if `source` has no voting replica of one of the groups
    public void repair(List<GroupId> groups, NodeId source) {
        CheckTable table = current();

        batches(
                        groups.stream()
                                .distinct()
                                .map(id -> table.storing(id, table.newRepair(id, source))))
                .forEach(metadata::commit);
    }

    /// Waits until the requested checks and the repairs of these groups have ended.
    ///
    /// @return whether they have within the limit; see [#overview] for the results
    public boolean await(List<GroupId> groups, Duration limit) throws InterruptedException {
        Set<GroupId> awaited = Set.copyOf(groups);
        return metadata.await(
                view -> new CheckTable(view).requested().stream().noneMatch(awaited::contains),
                System.nanoTime() + limit.toNanos());
    }

    private static List<MetadataEntry.Batch> batches(Stream<MetadataEntry> entries) {
        return entries.gather(Gatherers.windowFixed(BATCH_MAX))
                .map(MetadataEntry.Batch::new)
                .toList();
    }

    private CheckTable current() {
        MetadataView view = zero.confirmed(MetadataClient.LIMIT);
        if (view == null) {
            throw refused(
                    Outcome.Code.NO_LEADER,
                    "group 0 does not reply; start a majority of its nodes");
        }
        return new CheckTable(view);
    }

    private static RejectedException refused(Outcome.Code code, String why) {
        return new RejectedException(
                new Outcome.Rejected(code, Outcome.Retry.LATER, /* leader= */ null, why));
    }
}
