package dev.quorate.internal.check;

import dev.quorate.check.CheckRecord;
import dev.quorate.check.Repair;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The requests and results of checks in one view of group 0, and the entries that change them.
/// They are values of the registry. Records and repairs change by compare-and-set, so an entry that
/// was made from an outdated view is rejected.
public record CheckTable(MetadataView view) {
    private static final String KIND = "check";
    private static final String REQUEST = "request";
    private static final String RECORD = "record";
    private static final String REPAIR = "repair";

    /// What is known about a group's replicas.
    public CheckRecord record(GroupId group) {
        RegistryValue value = view.registry().value(key(RECORD, group));
        return value == null ? CheckRecord.NONE : CheckCodec.record(value.content());
    }

    /// The last repair of a group; null if there was none.
    public @Nullable Repair repair(GroupId group) {
        RegistryValue value = view.registry().value(key(REPAIR, group));
        return value == null ? null : CheckCodec.repair(value.content());
    }

    /// Index of the entry that has requested a check of the group; 0 if none is waiting.
    public long request(GroupId group) {
        return version(key(REQUEST, group));
    }

    /// The groups with a waiting request or a running repair.
    public List<GroupId> requested() {
        Stream<RegistryValue> repairs =
                values(REPAIR).filter(value -> CheckCodec.repair(value.content()).isRunning());
        return Stream.concat(repairs, values(REQUEST)).map(CheckTable::groupOf).toList();
    }

    /// The entry that requests a check.
    public static MetadataEntry requesting(GroupId group) {
        return new RegistryChange.Put(key(REQUEST, group), Bytes.EMPTY, null, RegistryChange.ANY);
    }

    /// A new repair, to be requested with [#storing].
    ///
    /// @throws IllegalArgumentException if the node has no voting replica of the group
    public Repair newRepair(GroupId group, NodeId source) {
        GroupInfo info = group.equals(GroupId.METADATA) ? null : view.routing().group(group);
        if (info == null) {
            throw new IllegalArgumentException("there is no data group " + group);
        }
        for (Member voter : info.voters()) {
            if (voter.node().equals(source)) {
                return new Repair(view.index() + 1, voter, Repair.Phase.COPYING, "");
            }
        }
        throw new IllegalArgumentException(
                "%s has no voting replica of %s; choose one of %s"
                        .formatted(
                                source, group, info.voters().stream().map(Member::node).toList()));
    }

    /// The entry that replaces the group's repair.
    public MetadataEntry storing(GroupId group, Repair repair) {
        return replacing(key(REPAIR, group), CheckCodec.encodeRepair(repair));
    }

    MetadataEntry recording(GroupId group, CheckRecord record) {
        return replacing(key(RECORD, group), CheckCodec.encodeRecord(record));
    }

    MetadataEntry endingRequest(GroupId group) {
        return new RegistryChange.Remove(key(REQUEST, group), request(group));
    }

    /// The entries that remove some of the values of groups that were merged into others.
    public List<MetadataEntry> obsolete(int max) {
        return Stream.of(REQUEST, RECORD, REPAIR)
                .flatMap(this::values)
                .filter(value -> view.routing().isRemoved(groupOf(value)))
                .limit(max)
                .<MetadataEntry>map(
                        value -> new RegistryChange.Remove(value.key(), RegistryChange.ANY))
                .toList();
    }

    private MetadataEntry replacing(RegistryKey key, Bytes content) {
        return new RegistryChange.Put(key, content, null, version(key));
    }

    private long version(RegistryKey key) {
        RegistryValue value = view.registry().value(key);
        return value == null ? RegistryChange.ABSENT : value.changedIndex();
    }

    private Stream<RegistryValue> values(String name) {
        return view.registry().valuesOf(KIND, name).stream();
    }

    private static GroupId groupOf(RegistryValue value) {
        return new GroupId(Long.parseLong(value.key().member()));
    }

    private static RegistryKey key(String name, GroupId group) {
        return new RegistryKey(KIND, name, Long.toString(group.value()));
    }
}
