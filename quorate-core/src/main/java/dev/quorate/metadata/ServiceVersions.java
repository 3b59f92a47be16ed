package dev.quorate.metadata;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when a new version of an application's service may be used: once every node has
/// announced it since its last start. The first use activates the version permanently, so a node
/// that is down later delays nothing.
///
/// Both facts are values in the registry. A node without an announcement has version 1 of every
/// service.
public record ServiceVersions(MetadataView view) {
    private static final String ANNOUNCED = "hosted-version";
    private static final String ACTIVE = "active-version";

    /// The version of a service that requests may use.
    public int active(String service) {
        RegistryValue value = view.registry().value(activeKey(service));
        return value == null ? 1 : new BytesReader(value.content()).i32();
    }

    /// The nodes that are not known to have a version of a service.
    public List<NodeId> lacking(String service, int version) {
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
        if (view.version() < ClusterVersion.V4
                || active(service) >= version
                || !lacking(service, version).isEmpty()) {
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
        List<RegistryKey> present =
                view.topology().nodes().stream().map(node -> key(service, node.id())).toList();
        view.registry().valuesOf(ANNOUNCED, service).stream()
                .filter(value -> !present.contains(value.key()))
                .limit(16)
                .forEach(value ->
                        entries.add(new RegistryChange.Remove(value.key(), value.changedIndex())));
        return new MetadataEntry.Batch(entries);
    }

    /// Conditional, so that a late entry does not bring an older value back.
    private MetadataEntry replacement(RegistryKey key, Bytes content) {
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
