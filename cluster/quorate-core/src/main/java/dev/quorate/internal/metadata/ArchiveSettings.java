package dev.quorate.internal.metadata;

import dev.quorate.internal.types.PrintableText;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings of group 0 that describe the cluster's backups and its archive of changes.
public final class ArchiveSettings {
    /// In lines: the directory or bucket, the key file if there is one, and the archive's id. Empty
    /// while there is no archive.
    public static final String ARCHIVE = "cluster.archive";

    /// The groups that are being merged, and whose changes are all archived; separated by commas.
    public static final String READ = "cluster.archive.read";

    /// Changes with each recovery, which may have lost archived writes.
    public static final String RECOVERED = "cluster.archive.recovered";

    /// The schedule of backups, in lines: directory, interval, when it was set, how many to keep,
    /// and the key file if there is one.
    public static final String SCHEDULE = "cluster.backup.schedule";

    /// When the last good backup was complete, whichever node wrote it.
    public static final String LAST_BACKUP = "cluster.backup.last";

    /// The ranges of time within the retention that cannot be restored, in lines.
    public static final String HOLES = "cluster.archive.holes";

    /// The last backup that was read back without damage, and the last attempt at that.
    public static final String VERIFICATION = "cluster.backup.verification";

    /// The ranges of time that can be restored, in lines.
    public static final String RESTORABLE = "cluster.archive.restorable";

    /// What endangers the archive although it advances; empty for nothing.
    public static final String RISK = "cluster.archive.risk";

    /// How many backups remain beside the archive; empty for all.
    public static final String KEEP = "cluster.archive.keep";

    /// Why old backups were not deleted; empty if they were.
    public static final String RETENTION = "cluster.backup.retention";

    /// The ids of the last backups that were found damaged, in lines.
    public static final String DAMAGED = "cluster.backup.damaged";

    private static final int DAMAGED_MAX = 32;
    private static final int SENTENCE_LENGTH_MAX = 1_000;

    private ArchiveSettings() {}

    /// See [#DAMAGED].
    public static List<String> damaged(Map<String, String> settings) {
        return settings.getOrDefault(DAMAGED, "").lines().toList();
    }

    /// The value of [#DAMAGED] with another backup.
    public static String withDamaged(Map<String, String> settings, String id) {
        List<String> ids =
                Stream.concat(Stream.of(sentence(id)), damaged(settings).stream())
                        .distinct()
                        .limit(DAMAGED_MAX)
                        .toList();
        return String.join("\n", ids);
    }

    /// A text as one line that fits into a setting.
    public static String sentence(String text) {
        String line = PrintableText.line(text);
        return line.substring(0, Math.min(line.length(), SENTENCE_LENGTH_MAX));
    }

    /// Whether the cluster archives its changes.
    public static boolean isOn(MetadataView view) {
        return !view.settings().getOrDefault(ARCHIVE, "").isEmpty();
    }

    /// Whether the cluster's archive has this id: it was neither stopped nor replaced.
    public static boolean isOn(MetadataView view, String id) {
        return view.settings().getOrDefault(ARCHIVE, "").endsWith("\n" + id);
    }

    /// Whether the archive needs nothing more from a group that is being merged.
    public static boolean hasRead(MetadataView view, GroupId group) {
        return List.of(view.settings().getOrDefault(READ, "").split(","))
                .contains(group.toString());
    }

    /// The value of [#READ] for these groups.
    public static String read(List<GroupId> groups) {
        return groups.stream().map(GroupId::toString).collect(Collectors.joining(","));
    }

    /// Changes whenever the data is replaced without archived changes: by a restore or a recovery.
    public static String lineage(MetadataView view) {
        return Stream.of(RestoreState.INCOMPLETE, RestoreState.LAST, RECOVERED)
                .map(name -> view.settings().getOrDefault(name, ""))
                .collect(Collectors.joining(";"));
    }
}
