package dev.quorate.internal.node.call;

import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.json.Schema;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the schemas of the entities' types, the names of their tasks and the [ProgramRecord] in
/// group 0, and decides from them whether this node's program may run (rules V1, V6 and V7). Not
/// thread-safe.
public final class ProgramSchemas {
    static final String KIND = "entity-shape";

    private static final Logger LOG = LoggerFactory.getLogger(ProgramSchemas.class);
    private static final String TYPES = "types";
    private static final String TASKS = "tasks";

    /// Names among the schemas of a backup. No type has such a name.
    private static final String PROGRAMS_IN_BACKUP = "#programs";

    private static final String ROLLOUT_IN_BACKUP = "#rollout";

    /// The digests of the programs that have run, the latest last.
    private static final RegistryKey PROGRAMS = new RegistryKey(KIND, "programs", "");

    private static final int PROGRAMS_MAX = 32;
    private static final int DIFFERENCES_MAX = 5;

    private final EntityHost host;
    private final SortedMap<String, Schema> own = new TreeMap<>();
    private final long digest;
    private boolean hasRun;

    /// The types whose schemas are stored.
    private final Set<String> recorded = new HashSet<>();

    /// The names of the tasks that were registered or retired, with their status.
    private final SortedMap<String, Schema.Status> tasks = new TreeMap<>();

    private final Set<String> recordedTasks = new HashSet<>();

    public ProgramSchemas(EntityHost host) {
        this.host = host;
        host.types().forEach((name, type) -> own.put(name, SchemaComparison.shapeOf(type)));
        digest = Hash64.of(Schema.of("a program", own).writeTo(new BytesWriter()).finish());
    }

    /// Equal for programs with equal schemas.
    public long digest() {
        return digest;
    }

    /// The entry that forgets a type without entities.
    public static MetadataEntry removal(MetadataView view, String type) {
        MetadataEntry schema = new RegistryChange.Remove(keyOf(type), RegistryChange.ANY);
        ProgramRecord rest = ProgramRecord.in(view).without(type);
        return rest.equals(ProgramRecord.in(view))
                ? schema
                : new MetadataEntry.Batch(List.of(schema, rest.entryAfter(view)));
    }

    /// Whether group 0 has the schema of a type.
    public static boolean isStored(MetadataView view, String type) {
        return view.registry().value(keyOf(type)) != null;
    }

    /// The stored schema of a type; null if there is none.
    public static @Nullable Schema stored(MetadataView view, String type) {
        RegistryValue stored = view.registry().value(keyOf(type));
        return stored == null ? null : decode(stored.content());
    }

    private static RegistryKey keyOf(String type) {
        return new RegistryKey(KIND, TYPES, type);
    }

    /// The stored schemas by type, the programs that have run, and the backfills that have ended.
    public static SortedMap<String, Bytes> forBackup(MetadataView view) {
        SortedMap<String, Bytes> shapes = new TreeMap<>();
        view.registry()
                .valuesOf(KIND, TYPES)
                .forEach(one -> shapes.put(one.key().member(), one.content()));
        RegistryValue programs = view.registry().value(PROGRAMS);
        if (programs != null) {
            shapes.put(PROGRAMS_IN_BACKUP, programs.content());
        }
        ProgramRecord carried = ProgramRecord.in(view).forBackup();
        if (!carried.equals(ProgramRecord.NONE)) {
            shapes.put(ROLLOUT_IN_BACKUP, carried.encode());
        }
        return shapes;
    }

    /// What [#forBackup] gives in a cluster that has run only this program.
    public SortedMap<String, Bytes> asBackup() {
        SortedMap<String, Bytes> shapes = new TreeMap<>();
        own.forEach((type, schema) -> shapes.put(type, encode(schema)));
        return shapes;
    }

    private static ProgramRecord rolloutIn(Map<String, Bytes> backup) {
        Bytes carried = backup.get(ROLLOUT_IN_BACKUP);
        return carried == null ? ProgramRecord.NONE : ProgramRecord.decode(carried);
    }

    /// Why this program must not load a backup with these schemas; empty if it may.
    public String refusalOfBackup(Map<String, Bytes> backup) {
        List<String> all =
                new ArrayList<>(
                        differencesFrom(
                                backup, /* isShared= */ false, rolloutIn(backup)::hasEnded));
        all.addAll(rolloutIn(backup).unmet(declared(Map.of()), backup::containsKey));
        all.addAll(rolloutIn(backup).passed(declared(Map.of())));
        return sentence("the backup has", all);
    }

    /// What this program would misread in data with the schemas of a backup.
    ///
    /// @param isShared whether their program would run beside this one
    public List<String> differencesFrom(
            Map<String, Bytes> backup, boolean isShared, Predicate<ProgramRecord.Step> hasEnded) {
        boolean hasWritten = digestsIn(backup.get(PROGRAMS_IN_BACKUP)).contains(digest);
        Map<String, SchemaComparison> compared = new TreeMap<>();
        backup.forEach((type, content) -> {
            if (own.containsKey(type)) {
                compared.put(
                        type,
                        compare(
                                type,
                                decode(content),
                                isShared
                                        ? 1
                                        : Objects.requireNonNull(host.types().get(type)).version(),
                                rolloutIn(backup),
                                isShared,
                                hasWritten));
            }
        });
        return differencesIn(compared, hasEnded);
    }

    /// The rollout of a cluster that takes the data of a backup.
    public ProgramRecord restoring(MetadataView view, Map<String, Bytes> backup) {
        return ProgramRecord.in(view)
                .restoring(rolloutIn(backup), declared(Map.of()), ProgramRecord.membersIn(view));
    }

    private static Schema decode(Bytes stored) {
        return Schema.read(new BytesReader(Deflation.inflate(stored)));
    }

    private static Bytes encode(Schema schema) {
        return Deflation.deflate(schema.writeTo(new BytesWriter()).finish());
    }

    /// Why this program must not start; empty if it may.
    ///
    /// @param view at least as new as the start
    String refusal(MetadataView view) {
        hasRun = programs(view).contains(digest);
        Map<String, SchemaComparison> compared = compareAll(view);
        List<String> all =
                new ArrayList<>(differencesIn(compared, ProgramRecord.in(view)::hasEnded));
        for (RegistryValue stored : view.registry().valuesOf(KIND, TYPES)) {
            String type = stored.key().member();
            if (!own.containsKey(type) && !hasRun && !host.retired().contains(type)) {
                all.add(
                        "entity %s is missing: keep its name; if it was removed, add retire(\"%1$s\") to Entities"
                                .formatted(type));
            }
        }
        ProgramRecord rollout = ProgramRecord.in(view);
        all.addAll(
                rollout.unmet(
                        declared(compared), type -> new ServiceVersions(view).isUsed(type, 1)));
        all.addAll(rollout.passed(declared(compared)));
        all.addAll(differencesOfTasks(view));
        // samples would repeat most of these
        return sentence(
                "the cluster stores", all.isEmpty() ? host.differencesInSamples(hasRun) : all);
    }

    private List<String> differencesIn(
            Map<String, SchemaComparison> compared, Predicate<ProgramRecord.Step> hasEnded) {
        List<String> all = new ArrayList<>();
        compared.forEach((type, one) -> {
            one.differences().forEach(what -> all.add("in entity " + type + ", " + what));
            for (Backfill backfill :
                    Objects.requireNonNull(host.types().get(type)).changes().backfills()) {
                // its handlers would meet entities whose content is still in that field
                if (!one.retired().isEmpty()
                        && !hasEnded.test(ProgramRecord.Step.backfill(type, backfill.name()))) {
                    all.add(
                            ("in entity %s, %s is retired before the backfill %s has ended: keep"
                                 + " the field in this release, and retire it in one that requires"
                                 + " the backfill")
                                    .formatted(type, one.retired().first(), backfill.name()));
                }
            }
        });
        return all;
    }

    private Map<String, SchemaComparison> compareAll(MetadataView view) {
        Map<String, SchemaComparison> compared = new TreeMap<>();
        own.keySet().forEach(type -> compared.put(type, compare(view, type)));
        return compared;
    }

    private ProgramRecord.Program declared(Map<String, SchemaComparison> compared) {
        ProgramRecord.Program program =
                new ProgramRecord.Program(
                        own.keySet(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        host.types()
                .forEach((name, type) -> {
                    type.changes()
                            .backfills()
                            .forEach(one ->
                                    program.steps()
                                            .add(ProgramRecord.Step.backfill(name, one.name())));
                    type.changes()
                            .required()
                            .forEach(one ->
                                    program.required().add(ProgramRecord.Step.backfill(name, one)));
                });
        compared.forEach((type, one) -> {
            one.retired()
                    .forEach(path -> program.steps().add(ProgramRecord.Step.field(type, path)));
            one.renamed()
                    .forEach(path -> program.renamed().add(ProgramRecord.Step.field(type, path)));
        });
        return program;
    }

    /// The entry that must be applied before this node runs its program; null for none.
    @Nullable MetadataEntry start(MetadataView view, NodeId node) {
        ProgramRecord stored = ProgramRecord.in(view);
        ProgramRecord next =
                stored.started(
                        node.value(), declared(compareAll(view)), ProgramRecord.membersIn(view));
        return next.equals(stored) ? null : next.entryAfter(view);
    }

    /// The fields that a node's program retires, and that writes must still keep.
    static List<ProgramRecord.Step> retiring(ProgramRecord rollout, NodeId node) {
        return rollout.nodes().getOrDefault(node.value(), Collections.emptySortedSet()).stream()
                .filter(step -> !step.isBackfill() && !rollout.dropped().contains(step))
                .toList();
    }

    /// Adds the names of tasks.
    void register(Tasks added) {
        added.retired().forEach(name -> tasks.putIfAbsent(name, Schema.Status.RETIRED));
        added.byName().keySet().forEach(name -> tasks.put(name, Schema.Status.USED));
        recordedTasks.removeAll(added.byName().keySet());
    }

    /// Why this program must not run its tasks; empty if it may.
    String refusalOfTasks(MetadataView view) {
        List<String> all = differencesOfTasks(view);
        return sentence(
                "the cluster stores", all.isEmpty() ? host.differencesInSamples(hasRun) : all);
    }

    /// A program may register its tasks in several calls, or be rolled back. So a stored name is
    /// missed only beside a new one.
    private List<String> differencesOfTasks(MetadataView view) {
        boolean hasNewName =
                tasks.entrySet().stream()
                        .anyMatch(one ->
                                one.getValue() == Schema.Status.USED
                                        && statusOf(view, one.getKey()) == null);
        return view.registry().valuesOf(KIND, TASKS).stream()
                .map(one -> one.key().member())
                .filter(name ->
                        hasNewName
                                && !tasks.containsKey(name)
                                && statusOf(view, name) == Schema.Status.USED)
                .map(name ->
                        ("task %s is missing: if its class was renamed, add alias(NewClass.class,"
                             + " \"%1$s\") to Tasks; if it was removed, add retire(\"%1$s\");"
                             + " register all tasks in one call")
                                .formatted(name))
                .toList();
    }

    private static Schema.@Nullable Status statusOf(MetadataView view, String task) {
        RegistryValue stored = view.registry().value(new RegistryKey(KIND, TASKS, task));
        return stored == null ? null : decode(stored.content()).status();
    }

    /// The refusal for some differences; empty for none.
    public static String sentence(String source, List<String> all) {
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

    private SchemaComparison compare(MetadataView view, String type) {
        return compare(
                type,
                stored(view, type),
                new ServiceVersions(view).active(type),
                ProgramRecord.in(view),
                view.topology().nodes().size() > 1,
                hasRun);
    }

    private SchemaComparison compare(
            String type,
            @Nullable Schema stored,
            int activeVersion,
            ProgramRecord rollout,
            boolean isShared,
            boolean isKnown) {
        return new SchemaComparison(
                stored,
                Objects.requireNonNull(own.get(type)),
                new SchemaComparison.Situation(
                        Objects.requireNonNull(host.types().get(type)).changes(),
                        activeVersion,
                        rollout.droppedIn(type),
                        isShared,
                        isKnown));
    }

    /// Adds the type's schema to the entry that records its first use, so that no data lacks one.
    MetadataEntry withShape(MetadataView view, String type, MetadataEntry activation) {
        MetadataEntry schema = own.containsKey(type) ? update(view, type) : null;
        return schema == null ? activation : new MetadataEntry.Batch(List.of(activation, schema));
    }

    /// The entries that store an accepted program: each type from its first use on, and each task
    /// when it is registered.
    List<MetadataEntry> updates(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        ServiceVersions versions = new ServiceVersions(view);
        for (String type : own.keySet()) {
            if (versions.isUsed(type, 1) && !recorded.contains(type)) {
                Optional.ofNullable(update(view, type))
                        .ifPresentOrElse(entries::add, () -> recorded.add(type));
            }
        }
        List<Long> programs = programs(view);
        if (!programs.contains(digest) && (!recorded.isEmpty() || !entries.isEmpty())) {
            BytesWriter all = new BytesWriter();
            programs.subList(Math.max(0, programs.size() + 1 - PROGRAMS_MAX), programs.size())
                    .forEach(all::i64);
            entries.add(versions.replacement(PROGRAMS, all.i64(digest).finish()));
        }
        tasks.forEach((name, status) -> {
            if (!recordedTasks.contains(name) && statusOf(view, name) != status) {
                entries.add(
                        versions.replacement(
                                new RegistryKey(KIND, TASKS, name),
                                encode(Schema.of("a task").with(status))));
            } else {
                recordedTasks.add(name);
            }
        });
        return entries;
    }

    /// Null if the stored schema stays.
    private @Nullable MetadataEntry update(MetadataView view, String type) {
        Schema merged = compare(view, type).merged();
        Bytes content = encode(merged);
        if (content.length() > RegistryValue.BYTES_MAX) {
            SortedMap<String, Schema> names = new TreeMap<>(merged.parts());
            names.replaceAll((_, part) -> Schema.of(Schema.UNKNOWN).as(part.role()));
            content = encode(merged.with(names));
        }
        if (content.length() > RegistryValue.BYTES_MAX) {
            LOG.warn(
                    "Shape of {} is not stored, because it has too many messages: only its data is"
                            + " checked",
                    type);
            return null;
        }
        Schema stored = stored(view, type);
        return decode(content).equals(stored)
                ? null
                : new ServiceVersions(view).replacement(keyOf(type), content);
    }

    private static List<Long> programs(MetadataView view) {
        RegistryValue value = view.registry().value(PROGRAMS);
        return digestsIn(value == null ? null : value.content());
    }

    private static List<Long> digestsIn(@Nullable Bytes stored) {
        List<Long> digests = new ArrayList<>();
        for (BytesReader in = new BytesReader(stored == null ? Bytes.EMPTY : stored);
                in.hasMore(); ) {
            digests.add(in.i64());
        }
        return digests;
    }
}
