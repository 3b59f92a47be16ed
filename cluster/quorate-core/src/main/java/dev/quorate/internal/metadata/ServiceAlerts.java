package dev.quorate.internal.metadata;

import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The services that approach or exceed their memory budget on some node, as values in the registry
/// (ADR 41). Each node writes its own.
public record ServiceAlerts(MetadataView view) {
    private static final String KIND = "service-memory";
    private static final String NAME = "nodes";
    private static final List<Level> LEVELS = List.of(Level.values());

    /// How far a service has grown. The order is part of the format.
    public enum Level {
        /// It is reported.
        LARGE,
        /// Writes that enlarge it are refused.
        FULL,
        /// It has grown further, so that writes are examined at any cost.
        OVERFULL
    }

    /// The alerts of a node, by service.
    public SortedMap<String, Level> of(NodeId node) {
        RegistryValue value = view.registry().value(key(node));
        SortedMap<String, Level> levels = new TreeMap<>();
        BytesReader in = new BytesReader(value == null ? Bytes.EMPTY : value.content());
        while (in.hasMore()) {
            levels.put(in.text(), in.choice(LEVELS));
        }
        return levels;
    }

    /// The entry that replaces the alerts of a node; null if none is needed.
    public @Nullable MetadataEntry replacement(NodeId node, SortedMap<String, Level> levels) {
        if (of(node).equals(levels)) {
            return null;
        }
        BytesWriter content = new BytesWriter();
        levels.forEach((service, level) -> content.text(service).choice(LEVELS, level));
        ServiceVersions registry = new ServiceVersions(view);
        List<MetadataEntry> entries = new ArrayList<>(registry.removalsOfFormerNodes(KIND, NAME));
        entries.add(registry.replacement(key(node), content.finish()));
        return new MetadataEntry.Batch(entries);
    }

    private static RegistryKey key(NodeId node) {
        return new RegistryKey(KIND, NAME, Long.toString(node.value()));
    }
}
