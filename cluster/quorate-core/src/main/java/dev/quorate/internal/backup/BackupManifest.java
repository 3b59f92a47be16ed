package dev.quorate.internal.backup;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// What a backup holds beside the rows of its vShards.
///
/// @param formats see [dev.quorate.api.ShardedStateMachine#backupFormats]
/// @param owners the group of each vShard
/// @param undivided the groups with undivided data, which is among the rows of their lowest vShard
/// @param shapes of the types of entities, as group 0 stores them
/// @param timedLocks that a closed source leaves to its standby, as encoded entries; otherwise none
/// @param catalogMicros in a segment, the log time of each entry of the catalog; 0 for its
///   checkpoint
public record BackupManifest(
        List<String> formats,
        List<GroupId> owners,
        List<GroupId> undivided,
        SavedMetadata metadata,
        SortedMap<String, Bytes> shapes,
        List<Bytes> timedLocks,
        List<Long> catalogMicros) {
    /// A manifest without shapes.
    public BackupManifest(
            List<String> formats,
            List<GroupId> owners,
            List<GroupId> undivided,
            SavedMetadata metadata) {
        this(formats, owners, undivided, metadata, new TreeMap<>(), List.of(), List.of());
    }

    /// Begins the formats of machines that store tables.
    public static final String TABLES = "tables with ";

    private static final int LOCKS_PER_ENTRY = 256;
    private static final String ENTITY = "entity ";
    private static final Pattern VERSIONED =
            Pattern.compile("(?:" + TABLES + ")?(?:entity|service) (.+) in version (\\d{1,9})");

    /// Rows with the contexts of traces, and results that name their entities or are erased.
    private static final String TRACED_ENTITIES = "entities of cluster version 8";

    /// Stands for the manifest that backups of earlier releases lack.
    public static final BackupManifest OF_STORE =
            new BackupManifest(
                    List.of(ExportRequest.STORE), List.of(), List.of(), SavedMetadata.NONE);

    /// The formats of a cluster, from those of its machines. They name the cluster versions whose
    /// pieces it can load, as the manifests of stored backups do.
    public static List<String> formatsOf(List<String> ofMachines) {
        List<String> formats = new ArrayList<>(ofMachines);
        if (ofMachines.stream().anyMatch(one -> one.startsWith(TABLES))) {
            formats.add("tables of cluster version 5");
            formats.add("tables of cluster version 6");
        }
        if (ofMachines.contains("services")) {
            formats.add("services of cluster version 6");
            formats.add("services of cluster version 7");
        }
        if (ofMachines.contains(ExportRequest.ENTITIES)) {
            formats.add("entities of cluster version 7");
            formats.add(TRACED_ENTITIES);
        }
        return List.copyOf(formats);
    }

    /// Leaves out the versions and entity types that the cluster has never used, so that a program
    /// can restore the backups of a deployment that was rolled back.
    public static List<String> usedIn(MetadataView view, List<String> formats) {
        // restored data may have them without a recorded use
        if (view.settings().containsKey(RestoreState.LAST)) {
            return formats;
        }
        ServiceVersions versions = new ServiceVersions(view);
        return formats.stream().filter(one -> isUsed(one, versions)).toList();
    }

    private static boolean isUsed(String format, ServiceVersions versions) {
        Matcher versioned = VERSIONED.matcher(format);
        return versioned.matches()
                ? versions.isUsed(versioned.group(1), Integer.parseInt(versioned.group(2)))
                : !format.startsWith(ENTITY)
                        || versions.isUsed(format.substring(ENTITY.length()), 1);
    }

    /// Whether the rows are those of the store; otherwise they are [PieceRows].
    public boolean isOfStore() {
        return hasRows(formats);
    }

    /// Whether machines with these formats keep their data in rows: Redis keys, entities, or an
    /// engine's.
    public static boolean hasRows(List<String> formats) {
        return formats.contains(ExportRequest.STORE)
                || formats.contains(ExportRequest.ENTITIES)
                || formats.contains(ExportRequest.ENGINE);
    }

    /// Whether an application has written the data, which may then depend on its catalog.
    public boolean isOfApplication() {
        return !formats.equals(List.of(ExportRequest.STORE));
    }

    /// Why the data cannot be loaded into a cluster; null if it can.
    public @Nullable String refusal(List<String> targetFormats, List<GroupId> targetOwners) {
        List<String> missing =
                formats.stream().filter(one -> !targetFormats.contains(one)).toList();
        if (!missing.isEmpty()) {
            return "the backup needs %s, and this cluster has %s: start its nodes with the program that wrote the backup"
                    .formatted(String.join(", ", missing), String.join(", ", targetFormats));
        }
        for (GroupId group : undivided) {
            GroupId target = targetOwners.get(owners.indexOf(group));
            if (!vshards(owners, group).equals(vshards(targetOwners, target))) {
                return "the backup has the state of %s as a whole, as for a service without MovableState, so it needs a group with the same vShards: found the cluster with %d groups, and repeat any moves of the old one. The number of nodes may differ"
                        .formatted(group, owners.stream().distinct().count());
            }
        }
        return null;
    }

    private static List<VShardId> vshards(List<GroupId> owners, GroupId group) {
        return VShardId.all().stream()
                .filter(one -> owners.get(one.value()).equals(group))
                .toList();
    }

    /// The order of a restore; the vShards of one round may be loaded concurrently. Undivided data
    /// comes first, or it would replace writes to vShards that serve already.
    public List<List<VShardId>> rounds() {
        List<VShardId> first =
                undivided.stream().map(group -> new VShardId(owners.indexOf(group))).toList();
        return List.of(first, VShardId.all().stream().filter(one -> !first.contains(one)).toList());
    }

    /// The formats that the data of a cluster may have, from those of its machines.
    public static List<String> formatsIn(MetadataView view, List<String> ofMachines) {
        return formatsOf(usedIn(view, ofMachines)).stream()
                .filter(one ->
                        !one.equals(TRACED_ENTITIES) || ClusterFeature.TRACES.isIn(view.version()))
                .toList();
    }

    /// Whether both are equal, apart from the numbers that were issued.
    public boolean equalsExceptNumbers(BackupManifest other) {
        return formats.equals(other.formats)
                && shapes.equals(other.shapes)
                && timedLocks.equals(other.timedLocks)
                && metadata.catalog().equals(other.metadata.catalog())
                && metadata.settings().equals(other.metadata.settings());
    }

    /// The highest version of each entity type that the rows may have.
    public SortedMap<String, Integer> entityVersions() {
        SortedMap<String, Integer> versions = new TreeMap<>();
        for (String format : formats) {
            if (format.startsWith(ENTITY)) {
                Matcher versioned = VERSIONED.matcher(format);
                versions.merge(
                        entityOf(format),
                        versioned.matches() ? Integer.parseInt(versioned.group(2)) : 1,
                        Math::max);
            }
        }
        return versions;
    }

    /// This manifest for a program that has retired some entity types, and never reads their rows.
    public BackupManifest withoutEntities(Set<String> retired) {
        List<String> rest =
                formats.stream().filter(one -> !retired.contains(entityOf(one))).toList();
        return new BackupManifest(
                rest, owners, undivided, metadata, shapes, timedLocks, catalogMicros);
    }

    /// The entity type that a format names; empty for any other format.
    private static String entityOf(String format) {
        if (!format.startsWith(ENTITY)) {
            return "";
        }
        Matcher versioned = VERSIONED.matcher(format);
        return versioned.matches() ? versioned.group(1) : format.substring(ENTITY.length());
    }

    /// The manifest of an archived segment (rule S5).
    ///
    /// @param ofMachines the formats of the cluster's machines
    public static BackupManifest ofSegment(
            MetadataView view, List<String> ofMachines, SortedMap<String, Bytes> shapes) {
        return new BackupManifest(
                formatsIn(view, ofMachines),
                List.of(),
                List.of(),
                SavedMetadata.of(view),
                shapes,
                timedLocksIn(view),
                catalogMicrosIn(view));
    }

    /// The [#timedLocks] for a view (rule S12).
    public static List<Bytes> timedLocksIn(MetadataView view) {
        if (ClosedState.endingClaims(view) == null) {
            return List.of();
        }
        return view.registry().clients().holds().stream()
                .filter(hold -> hold.isHeld(view.stampMicros()))
                .gather(Gatherers.windowFixed(LOCKS_PER_ENTRY))
                .map(some -> MetadataCodec.encode(new ClientChange.Adopt(some, UnknownFields.NONE)))
                .toList();
    }

    /// The [#catalogMicros] for a view.
    private static List<Long> catalogMicrosIn(MetadataView view) {
        CatalogHistory history = view.catalog();
        List<Long> times =
                new ArrayList<>(history.checkpoint().isEmpty() ? List.of() : List.of(0L));
        history.entriesAfter(history.begins()).forEach(entry -> times.add(entry.stampMicros()));
        return times;
    }

    /// The catalog at a moment within this manifest's segment, so that no restored row lacks its
    /// DDL.
    ///
    /// @param earlier the catalog of the segment before; the result if this one has no times
    /// @return null if a checkpoint in this segment may have replaced changes after the moment
    public @Nullable List<Bytes> catalogAt(long micros, List<Bytes> earlier) {
        int count = (int) catalogMicros.stream().takeWhile(one -> one <= micros).count();
        List<Bytes> until =
                metadata.catalog().subList(0, Math.min(count, metadata.catalog().size()));
        if (until.size() <= earlier.size() && earlier.subList(0, until.size()).equals(until)) {
            return earlier;
        }
        return catalogMicros.get(until.size() - 1) > 0 ? until : null;
    }

    /// Whether it is a segment's, and its catalog begins with a checkpoint.
    public boolean hasCheckpoint() {
        return catalogMicros.contains(0L);
    }

    /// Encodes the manifest, as described in `docs/formats/backup.md`.
    public Bytes encode() {
        BytesWriter out = new BytesWriter().list(formats.stream().map(Bytes::utf8).toList());
        for (List<GroupId> groups : List.of(owners, undivided)) {
            out.i32(groups.size());
            groups.forEach(group -> out.i64(group.value()));
        }
        metadata.write(out);
        if (!shapes.isEmpty() || !timedLocks.isEmpty() || !catalogMicros.isEmpty()) {
            out.i32(shapes.size());
            shapes.forEach((type, shape) -> out.text(type).bytes(shape));
        }
        if (!timedLocks.isEmpty() || !catalogMicros.isEmpty()) {
            out.list(timedLocks);
        }
        if (!catalogMicros.isEmpty()) {
            out.i32(catalogMicros.size());
            catalogMicros.forEach(out::i64);
        }
        return out.finish();
    }

    /// Decodes what [#encode] wrote; ignores fields that later releases append.
    public static BackupManifest decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new BackupManifest(
                in.list().stream().map(Bytes::toUtf8).toList(),
                groups(in),
                groups(in),
                SavedMetadata.read(in),
                shapes(in),
                in.hasMore() ? in.list() : List.of(),
                times(in));
    }

    private static List<Long> times(BytesReader in) {
        List<Long> times = new ArrayList<>();
        for (int left = in.hasMore() ? in.count(Long.BYTES) : 0; left > 0; left--) {
            times.add(in.i64());
        }
        return times;
    }

    private static SortedMap<String, Bytes> shapes(BytesReader in) {
        SortedMap<String, Bytes> shapes = new TreeMap<>();
        for (int left = in.hasMore() ? in.count(2 * Integer.BYTES) : 0; left > 0; left--) {
            shapes.put(in.text(), in.bytes());
        }
        return shapes;
    }

    private static List<GroupId> groups(BytesReader in) {
        List<GroupId> groups = new ArrayList<>();
        for (int left = in.count(Long.BYTES); left > 0; left--) {
            groups.add(new GroupId(in.i64()));
        }
        return groups;
    }
}
