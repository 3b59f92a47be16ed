package dev.quorate.internal.metadata;

import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which services the program of each node hosts, as values in the registry (ADR 41). A node
/// announces its list before it registers a start, and the list counts while the node is down.
public record HostedServices(MetadataView view) {
    private static final String KIND = "hosted-services";
    private static final String NAME = "nodes";

    /// The nodes that are known to lack a service. Founders that have never started announce
    /// nothing, and are assumed to have it.
    public List<NodeId> lacking(String service) {
        return members()
                .filter(node -> {
                    List<String> hosted = listOf(node);
                    return hosted != null
                            && !hosted.contains(service)
                            && (!hosted.isEmpty() || storesData(node.id()));
                })
                .map(NodeInfo::id)
                .toList();
    }

    /// Whether some node has announced this service or entity type.
    public boolean isHostedAnywhere(String service) {
        return members()
                .map(this::listOf)
                .anyMatch(hosted -> hosted != null && hosted.contains(service));
    }

    /// Whether some node has announced a service or an entity type.
    public boolean hasAny() {
        return members().map(this::listOf).anyMatch(hosted -> hosted != null && !hosted.isEmpty());
    }

    private Stream<NodeInfo> members() {
        return view.topology().nodes().stream()
                .filter(node -> node.state() != NodeState.DECOMMISSIONED);
    }

    /// A process without services and replicas only uses coordination.
    private boolean storesData(NodeId node) {
        return view.routing().groups().stream()
                .filter(group -> !group.id().equals(GroupId.METADATA))
                .flatMap(group -> group.members().stream())
                .anyMatch(member -> member.node().equals(node));
    }

    private @Nullable List<String> listOf(NodeInfo node) {
        RegistryValue value = view.registry().value(key(node.id()));
        if (value == null) {
            return null;
        }
        BytesReader in = new BytesReader(value.content());
        if (in.i64() < node.incarnation()) {
            return null; // the node has returned to an older release
        }
        List<String> names = new ArrayList<>();
        while (in.hasMore()) {
            names.add(in.text());
        }
        return names;
    }

    /// The entry that announces the services of a start; null if none is needed. It also removes
    /// the lists of nodes that have left, and makes a service that no node hosts any more wait
    /// again.
    public @Nullable MetadataEntry announcement(NodeBoot boot, SortedSet<String> services) {
        RegistryValue before = view.registry().value(key(boot.node()));
        if (before != null && new BytesReader(before.content()).i64() >= boot.incarnation()) {
            return null;
        }
        BytesWriter content = new BytesWriter().i64(boot.incarnation());
        services.forEach(content::text);
        ServiceVersions versions = new ServiceVersions(view);
        List<MetadataEntry> entries = new ArrayList<>();
        entries.add(versions.replacement(key(boot.node()), content.finish()));
        entries.addAll(versions.removalsOfFormerNodes(KIND, NAME));
        NodeInfo own = view.topology().node(boot.node());
        List<String> earlier = own == null ? null : listOf(own);
        for (String service : earlier == null ? List.<String>of() : earlier) {
            if (!services.contains(service) && lacking(service).size() == members().count() - 1) {
                entries.addAll(versions.deactivation(service));
            }
        }
        return new MetadataEntry.Batch(entries);
    }

    private static RegistryKey key(NodeId node) {
        return new RegistryKey(KIND, NAME, Long.toString(node.value()));
    }
}
