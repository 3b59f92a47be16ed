package dev.quorate.node.call;

import dev.quorate.entity.EntityType;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.ServiceVersions;
import dev.quorate.node.json.Shape;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.Hash64;
import dev.quorate.types.PrintableText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the shapes of the entities' types in group 0, and decides once whether this node's program
/// may run (ADR 97). Not thread-safe.
public final class ProgramShapes {
    private static final Logger LOG = LoggerFactory.getLogger(ProgramShapes.class);
    private static final String KIND = "entity-shape";
    private static final String TYPES = "types";

    /// The digests of the programs that have run, the latest last.
    private static final RegistryKey PROGRAMS = new RegistryKey(KIND, "programs", "");

    private static final int PROGRAMS_MAX = 32;
    private static final int DIFFERENCES_MAX = 5;

    private final EntityHost host;
    private final SortedMap<String, Shape> own = new TreeMap<>();
    private final long digest;
    private boolean isRollback;

    // by type, the active version for which its shape is stored
    private final Map<String, Integer> recorded = new HashMap<>();

    ProgramShapes(EntityHost host) {
        this.host = host;
        host.types().forEach((name, type) -> own.put(name, ShapeComparison.shapeOf(type)));
        digest = Hash64.of(Shape.of("a program", own).writeTo(new BytesWriter()).finish());
    }

    /// The entry that forgets the shape of a type without entities.
    public static MetadataEntry removal(String type) {
        return new RegistryChange.Remove(keyOf(type), RegistryChange.ANY);
    }

    /// Whether group 0 has the shape of a type.
    public static boolean isStored(MetadataView view, String type) {
        return view.registry().value(keyOf(type)) != null;
    }

    /// The stored shape of a type; null if there is none.
    public static @Nullable Shape stored(MetadataView view, String type) {
        RegistryValue stored = view.registry().value(keyOf(type));
        return stored == null ? null : decode(stored.content());
    }

    private static RegistryKey keyOf(String type) {
        return new RegistryKey(KIND, TYPES, type);
    }

    /// The stored shapes, by type.
    public static SortedMap<String, Bytes> forBackup(MetadataView view) {
        SortedMap<String, Bytes> shapes = new TreeMap<>();
        view.registry()
                .valuesOf(KIND, TYPES)
                .forEach(one -> shapes.put(one.key().member(), one.content()));
        return shapes;
    }

    /// Why a program must not load a backup with these shapes; empty if it may.
    public static String refusal(EntityHost host, Map<String, Bytes> shapes) {
        List<String> all = new ArrayList<>();
        shapes.forEach((name, content) -> {
            EntityType type = host.types().get(name);
            if (type != null) {
                new ShapeComparison(
                                decode(content),
                                ShapeComparison.shapeOf(type),
                                new ShapeComparison.Situation(
                                        type.changes(),
                                        type.version(),
                                        /* isShared= */ false,
                                        /* isRollback= */ false))
                        .differences()
                        .forEach(one -> all.add("in entity " + name + ", " + one));
            }
        });
        return sentence("the backup has", all);
    }

    private static Shape decode(Bytes stored) {
        return Shape.read(new BytesReader(inflate(stored)));
    }

    /// Why this program must not start; empty if it may.
    ///
    /// @param view at least as new as the start
    String refusal(MetadataView view) {
        isRollback = programs(view).contains(digest);
        List<String> all = new ArrayList<>();
        for (RegistryValue stored : view.registry().valuesOf(KIND, TYPES)) {
            String type = stored.key().member();
            if (own.containsKey(type)) {
                compare(view, type)
                        .differences()
                        .forEach(one -> all.add("in entity " + type + ", " + one));
            } else if (!isRollback && !host.retired().contains(type)) {
                all.add(
                        "entity %s is missing: keep its name; if it was removed, add retire(\"%1$s\") to Entities"
                                .formatted(type));
            }
        }
        return sentence("the cluster stores", all);
    }

    private static String sentence(String source, List<String> all) {
        return all.isEmpty()
                ? ""
                : "this program would misread what "
                        + source
                        + ": "
                        + all.stream()
                                .limit(DIFFERENCES_MAX)
                                .map(PrintableText::line)
                                .collect(Collectors.joining("; "))
                        + (all.size() > DIFFERENCES_MAX ? "; and further differences" : "");
    }

    private ShapeComparison compare(MetadataView view, String type) {
        return new ShapeComparison(
                stored(view, type),
                Objects.requireNonNull(own.get(type)),
                new ShapeComparison.Situation(
                        Objects.requireNonNull(host.types().get(type)).changes(),
                        new ServiceVersions(view).active(type),
                        view.topology().nodes().size() > 1,
                        isRollback));
    }

    /// The entries that store an accepted program: each type at its first use, and again when a
    /// version of it is activated.
    List<MetadataEntry> updates(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        if (!ClusterFeature.ENTITY_EFFECTS.isIn(view.version())) {
            return entries;
        }
        ServiceVersions versions = new ServiceVersions(view);
        for (String type : own.keySet()) {
            int active = versions.active(type);
            if (versions.isUsed(type, 1) && recorded.getOrDefault(type, 0) < active) {
                Bytes content = nextContent(view, type);
                if (content == null) {
                    recorded.put(type, active);
                } else {
                    entries.add(versions.replacement(keyOf(type), content));
                }
            }
        }
        List<Long> programs = programs(view);
        if (!programs.contains(digest) && (!recorded.isEmpty() || !entries.isEmpty())) {
            BytesWriter all = new BytesWriter();
            programs.subList(Math.max(0, programs.size() + 1 - PROGRAMS_MAX), programs.size())
                    .forEach(all::i64);
            entries.addFirst(versions.replacement(PROGRAMS, all.i64(digest).finish()));
        }
        return entries;
    }

    /// Null if the stored shape stays.
    private @Nullable Bytes nextContent(MetadataView view, String type) {
        ShapeComparison comparison = compare(view, type);
        if (!comparison.differences().isEmpty()) {
            return null; // a newer program has started since
        }
        Bytes plain = comparison.merged().writeTo(new BytesWriter()).finish();
        RegistryValue stored = view.registry().value(keyOf(type));
        if (stored != null && inflate(stored.content()).equals(plain)) {
            return null;
        }
        Bytes content = deflate(plain);
        if (content.length() > RegistryValue.BYTES_MAX) {
            LOG.warn(
                    "Shape of entity {} is not stored, because it is too large: later programs are"
                            + " not checked",
                    type);
            return null;
        }
        return content;
    }

    private static List<Long> programs(MetadataView view) {
        RegistryValue value = view.registry().value(PROGRAMS);
        List<Long> digests = new ArrayList<>();
        for (BytesReader in = new BytesReader(value == null ? Bytes.EMPTY : value.content());
                in.hasMore(); ) {
            digests.add(in.i64());
        }
        return digests;
    }

    private static Bytes deflate(Bytes plain) {
        try (InputStream in =
                new DeflaterInputStream(new ByteArrayInputStream(plain.toByteArray()))) {
            return Bytes.wrap(in.readAllBytes());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static Bytes inflate(Bytes stored) {
        try (InputStream in =
                new InflaterInputStream(new ByteArrayInputStream(stored.toByteArray()))) {
            return Bytes.wrap(in.readAllBytes());
        } catch (IOException damaged) {
            throw new UncheckedIOException("a stored shape is damaged", damaged);
        }
    }
}
