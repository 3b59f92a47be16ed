package dev.quorate.node.call;

import dev.quorate.entity.EntityType;
import dev.quorate.entity.Tasks;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.ServiceVersions;
import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import dev.quorate.types.PrintableText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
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
    private static final String TASKS = "tasks";

    /// Precedes the name of a task among the shapes of a backup. No type has such a name.
    private static final String TASK_IN_BACKUP = "task#";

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

    private final TaskShapes tasks = new TaskShapes();
    private final Set<String> recordedTasks = new HashSet<>();

    /// By type, the messages that this node has seen in outboxes.
    private final Map<String, Set<String>> waiting = new HashMap<>();

    ProgramShapes(EntityHost host) {
        this.host = host;
        host.types().forEach((name, type) -> own.put(name, ShapeComparison.shapeOf(type)));
        digest =
                Hash64.of(
                        ShapeFacts.without(Shape.of("a program", own), ShapeFacts::isFact)
                                .writeTo(new BytesWriter())
                                .finish());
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
        return stored(view, keyOf(type));
    }

    private static @Nullable Shape stored(MetadataView view, RegistryKey key) {
        RegistryValue stored = view.registry().value(key);
        return stored == null ? null : decode(stored.content());
    }

    private static RegistryKey keyOfTask(String name) {
        return new RegistryKey(KIND, TASKS, name);
    }

    /// Adds the classes of tasks; see [TaskShapes#add].
    void register(Tasks added) {
        tasks.add(added, host.types().values());
        recordedTasks.removeAll(added.byName().keySet());
    }

    /// Notes that a message waits in outboxes, so that its fields become as fixed as those of a
    /// value.
    void waits(String type, String message) {
        waiting.computeIfAbsent(type, _ -> new TreeSet<>()).add(message);
        recorded.remove(type);
    }

    private static RegistryKey keyOf(String type) {
        return new RegistryKey(KIND, TYPES, type);
    }

    /// The stored shapes, by type or task.
    public static SortedMap<String, Bytes> forBackup(MetadataView view) {
        SortedMap<String, Bytes> shapes = new TreeMap<>();
        view.registry()
                .valuesOf(KIND, TYPES)
                .forEach(one -> shapes.put(one.key().member(), one.content()));
        view.registry()
                .valuesOf(KIND, TASKS)
                .forEach(one -> shapes.put(TASK_IN_BACKUP + one.key().member(), one.content()));
        return shapes;
    }

    /// Why a program must not load a backup with these shapes; empty if it may.
    public static String refusal(EntityHost host, Map<String, Bytes> shapes) {
        List<String> all = new ArrayList<>();
        TaskShapes registered = new TaskShapes();
        registered.add(host.tasks(), host.types().values());
        for (String name : registered.names()) {
            Bytes content = shapes.get(TASK_IN_BACKUP + name);
            if (content != null) {
                all.addAll(
                        registered
                                .compare(name, decode(content), /* isShared= */ false)
                                .differences());
            }
        }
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
        all.addAll(differencesOfTasks(view));
        return sentence("the cluster stores", all);
    }

    /// Why this program must not run its tasks; empty if it may.
    String refusalOfTasks(MetadataView view) {
        return sentence("the cluster stores", differencesOfTasks(view));
    }

    private List<String> differencesOfTasks(MetadataView view) {
        return tasks.names().stream()
                .filter(name -> !recordedTasks.contains(name))
                .flatMap(name -> compareTask(view, name).differences().stream())
                .toList();
    }

    private ShapeComparison compareTask(MetadataView view, String name) {
        return tasks.compare(
                name, stored(view, keyOfTask(name)), view.topology().nodes().size() > 1);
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
        return compare(view, type, new ServiceVersions(view).active(type));
    }

    /// Adds the type's shape to the entry that activates one of its versions, so that no data has a
    /// part that the shape lacks.
    MetadataEntry withShape(MetadataView view, String type, int version, MetadataEntry activation) {
        Bytes content =
                own.containsKey(type)
                        ? nextContent(
                                view,
                                keyOf(type),
                                compare(view, type, version),
                                merged -> withWaiting(type, merged))
                        : null;
        return content == null
                ? activation
                : new MetadataEntry.Batch(
                        List.of(
                                activation,
                                new ServiceVersions(view).replacement(keyOf(type), content)));
    }

    private ShapeComparison compare(MetadataView view, String type, int activeVersion) {
        return new ShapeComparison(
                stored(view, type),
                Objects.requireNonNull(own.get(type)),
                new ShapeComparison.Situation(
                        Objects.requireNonNull(host.types().get(type)).changes(),
                        activeVersion,
                        view.topology().nodes().size() > 1,
                        isRollback));
    }

    /// The entries that store an accepted program: each type at its first use, and again when a
    /// version of it is activated.
    List<MetadataEntry> updates(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        ServiceVersions versions = new ServiceVersions(view);
        for (String type : own.keySet()) {
            int active = versions.active(type);
            if (versions.isUsed(type, 1) && recorded.getOrDefault(type, 0) < active) {
                Bytes content =
                        nextContent(
                                view,
                                keyOf(type),
                                compare(view, type),
                                merged -> withWaiting(type, merged));
                if (content == null) {
                    recorded.put(type, active);
                } else {
                    entries.add(versions.replacement(keyOf(type), content));
                }
            }
        }
        List<MetadataEntry> ofTasks = updatesOfTasks(view);
        List<Long> programs = programs(view);
        if (!programs.contains(digest) && (!recorded.isEmpty() || !entries.isEmpty())) {
            BytesWriter all = new BytesWriter();
            programs.subList(Math.max(0, programs.size() + 1 - PROGRAMS_MAX), programs.size())
                    .forEach(all::i64);
            entries.addFirst(versions.replacement(PROGRAMS, all.i64(digest).finish()));
        }
        entries.addAll(ofTasks);
        return entries;
    }

    /// A task is stored when it is registered: its first one may wait before the next poll.
    private List<MetadataEntry> updatesOfTasks(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        for (String name : tasks.names()) {
            if (!recordedTasks.contains(name)) {
                RegistryKey key = keyOfTask(name);
                ShapeComparison comparison = compareTask(view, name);
                Bytes content =
                        nextContent(
                                view,
                                key,
                                comparison,
                                merged -> tasks.remembered(name, merged, stored(view, key)));
                if (content == null) {
                    recordedTasks.add(name);
                } else {
                    entries.add(new ServiceVersions(view).replacement(key, content));
                }
            }
        }
        return entries;
    }

    private Shape withWaiting(String type, Shape shape) {
        SortedMap<String, Shape> parts = new TreeMap<>(shape.parts());
        for (String message : waiting.getOrDefault(type, Set.of())) {
            parts.computeIfPresent(
                    "message " + message, (_, part) -> ShapeFacts.with(part, ShapeFacts.WAITS, ""));
        }
        return shape.with(parts);
    }

    /// Null if the stored shape stays.
    private static @Nullable Bytes nextContent(
            MetadataView view,
            RegistryKey key,
            ShapeComparison comparison,
            UnaryOperator<Shape> additions) {
        if (!comparison.differences().isEmpty()) {
            return null; // a newer program has started since
        }
        Bytes plain = additions.apply(comparison.merged()).writeTo(new BytesWriter()).finish();
        Bytes content = deflate(plain);
        if (content.length() > RegistryValue.BYTES_MAX) {
            plain = comparison.hashed().writeTo(new BytesWriter()).finish();
            content = deflate(plain);
        }
        RegistryValue stored = view.registry().value(key);
        if (stored != null && inflate(stored.content()).equals(plain)) {
            return null;
        }
        if (content.length() > RegistryValue.BYTES_MAX) {
            LOG.warn(
                    "Shape of {} is not stored, because it has too many messages: later programs"
                            + " are not checked",
                    key.member());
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
