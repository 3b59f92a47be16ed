package dev.quorate.internal.metadata;

import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when a new version of an application's service may be used: once every node has
/// announced it since its last start. The first use activates the version permanently, so a node
/// that is down later delays nothing.
///
/// Both facts are values in the registry. Version 1 is the service itself, which [HostedServices]
/// announces.
public record ServiceVersions(MetadataView view) {
    private static final String ANNOUNCED = "hosted-version";
    private static final String ACTIVE = "active-version";

    /// The version of a service that requests may use.
    public int active(String service) {
        RegistryValue value = view.registry().value(activeKey(service));
        return value == null ? 1 : new BytesReader(value.content()).i32();
    }

    /// Whether a version has had its first use.
    public boolean isUsed(String service, int version) {
        return version == 1
                ? view.registry().value(activeKey(service)) != null
                : active(service) >= version;
    }

    /// Whether any service or entity type has been written.
    public boolean isAnyUsed() {
        return !view.registry().valuesOf(ACTIVE).isEmpty();
    }

    /// The nodes for which the first use of a version must wait.
    public List<NodeId> lacking(String service, int version) {
        if (version == 1) {
            return new HostedServices(view).lacking(service);
        }
        return view.topology().nodes().stream()
                .filter(node -> node.state() != NodeState.DECOMMISSIONED)
                .filter(node ->
                        announced(service, new NodeBoot(node.id(), node.incarnation())) < version)
                .map(NodeInfo::id)
                .toList();
    }

    private int announced(String service, NodeBoot boot) {
        RegistryValue value = view.registry().value(key(service, boot.node()));
        if (value == null) {
            return 1;
        }
        BytesReader in = new BytesReader(value.content());
        // the node may have returned to an older program, which announces nothing
        return in.i64() == boot.incarnation() ? in.i32() : 1;
    }

    /// The entry that activates a version; null if it is active, or must wait.
    public @Nullable MetadataEntry activation(String service, int version) {
        if (isUsed(service, version) || !lacking(service, version).isEmpty()) {
            return null;
        }
        return replacement(activeKey(service), new BytesWriter().i32(version).finish());
    }

    /// The entry that announces a node's version, and removes the announcements of nodes that have
    /// left; null if none is needed.
    public @Nullable MetadataEntry announcement(NodeBoot boot, String service, int version) {
        if (announced(service, boot) == version) {
            return null;
        }
        List<MetadataEntry> entries = new ArrayList<>();
        entries.add(
                replacement(
                        key(service, boot.node()),
                        new BytesWriter().i64(boot.incarnation()).i32(version).finish()));
        entries.addAll(removalsOfFormerNodes(ANNOUNCED, service));
        return new MetadataEntry.Batch(entries);
    }

    /// Removes some values whose member is a node that has left.
    List<MetadataEntry> removalsOfFormerNodes(String kind, String name) {
        List<String> present =
                view.topology().nodes().stream()
                        .map(node -> Long.toString(node.id().value()))
                        .toList();
        return view.registry().valuesOf(kind, name).stream()
                .filter(value -> !present.contains(value.key().member()))
                .limit(16)
                .map(ServiceVersions::removal)
                .toList();
    }

    /// Removes the record of a service's first use, if there is one.
    List<MetadataEntry> deactivation(String service) {
        RegistryValue value = view.registry().value(activeKey(service));
        return value == null ? List.of() : List.of(removal(value));
    }

    private static MetadataEntry removal(RegistryValue value) {
        return new RegistryChange.Remove(value.key(), value.changedIndex());
    }

    /// Conditional, so that a late entry does not bring an older value back.
    public MetadataEntry replacement(RegistryKey key, Bytes content) {
        RegistryValue before = view.registry().value(key);
        return new RegistryChange.Put(
                key,
                content,
                /* owner= */ null,
                before == null ? RegistryChange.ABSENT : before.changedIndex());
    }

    private static RegistryKey key(String service, NodeId node) {
        return new RegistryKey(ANNOUNCED, service, Long.toString(node.value()));
    }

    private static RegistryKey activeKey(String service) {
        return new RegistryKey(ACTIVE, service, "");
    }
}
