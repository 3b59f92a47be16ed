package dev.quorate.internal.metadata;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The nodes whose free disk space is below their reserve, as values in the registry (ADR 77). Each
/// node writes its own.
public record DiskAlerts(MetadataView view) {
    private static final String KIND = "disk-space";
    private static final String NAME = "nodes";

    /// A full disk.
    ///
    /// @param isExhausted whether most of the reserve is used, too
    public record DiskAlert(long reserveBytes, boolean isExhausted) {}

    /// The alert of a node; null if it has room.
    public @Nullable DiskAlert of(NodeId node) {
        RegistryValue value = view.registry().value(key(node));
        if (value == null || value.content().length() <= Long.BYTES) {
            return null;
        }
        BytesReader in = new BytesReader(value.content());
        return new DiskAlert(in.i64(), in.u8() != 0);
    }

    /// The entry that replaces the alert of a node.
    ///
    /// @param alert null to withdraw it
    public MetadataEntry replacement(NodeId node, @Nullable DiskAlert alert) {
        Bytes content =
                alert == null
                        ? Bytes.EMPTY
                        : new BytesWriter()
                                .i64(alert.reserveBytes)
                                .u8(alert.isExhausted ? 1 : 0)
                                .finish();
        ServiceVersions registry = new ServiceVersions(view);
        List<MetadataEntry> entries = new ArrayList<>(registry.removalsOfFormerNodes(KIND, NAME));
        entries.add(registry.replacement(key(node), content));
        return new MetadataEntry.Batch(entries);
    }

    /// Why the data of a group may not grow, as a sentence; null if it may.
    ///
    /// @param isLinked whether this node is another one, or has a link to it
    public @Nullable String refusal(GroupId group, Predicate<NodeId> isLinked) {
        return refusal(group, isLinked, node -> of(node) != null);
    }

    /// Why the data of a group may not grow, for a caller that knows more than the alerts. Data may
    /// grow while the voters that run and have room are a majority.
    public @Nullable String refusal(
            GroupId group, Predicate<NodeId> isLinked, Predicate<NodeId> isFull) {
        GroupInfo info = view.routing().group(group);
        if (info == null) {
            return null;
        }
        List<NodeId> full = new ArrayList<>();
        int withRoom = 0;
        for (Member voter : info.voters()) {
            if (isFull.test(voter.node())) {
                full.add(voter.node());
            } else if (isLinked.test(voter.node())) {
                withRoom++;
            }
        }
        return full.isEmpty() || 2 * withRoom > info.voters().size()
                ? null
                : "free disk space is below disk.reserve on %s, and the write may add data: delete data, enlarge the disks, or add nodes"
                        .formatted(
                                String.join(
                                        ", ",
                                        full.stream().sorted().map(NodeId::toString).toList()));
    }

    /// Whether any node has an alert.
    public boolean hasAny() {
        return view.registry().valuesOf(KIND, NAME).stream()
                .anyMatch(value -> !value.content().isEmpty());
    }

    private static RegistryKey key(NodeId node) {
        return new RegistryKey(KIND, NAME, Long.toString(node.value()));
    }
}
