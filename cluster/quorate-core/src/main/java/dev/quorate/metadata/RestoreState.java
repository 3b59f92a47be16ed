package dev.quorate.metadata;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A restore in group 0. While one is incomplete, no vShard moves and no backup is taken.
///
/// @param name of the backup, without spaces
/// @param number index of the entry that began it, under which the vShards are loaded; 0 in the
///   step that begins it
public record RestoreState(String name, long number, Stage stage) {
    /// The setting with the incomplete restore: name, number and, unless it is loading, the stage.
    public static final String INCOMPLETE = "cluster.restoring";

    /// The setting with name and number of the restore that has ended last.
    public static final String LAST = "cluster.restored";

    /// The value with the number of the last restore that has loaded metadata, and how many of its
    /// entries for that are applied.
    public static final RegistryKey PROGRESS = new RegistryKey("restore", "metadata", "");

    private static final String REFUSAL_END =
            " is incomplete: wait for its end, repeat it, or end it with `quorate restore"
                    + " --cancel`";

    /// How far a restore has come. The order is part of the format: append only.
    public enum Stage {
        /// The vShards are closed to clients, and then checked for data. Nothing is deleted.
        CLOSING,

        /// The vShards are emptied, loaded, and opened one by one.
        LOADING,

        /// The restore ends before it has loaded anything: the vShards are opened as they are.
        WITHDRAWING,

        /// The restore ends early: the vShards that are not loaded yet are opened empty.
        CANCELLING,

        /// All vShards are loaded.
        DONE,

        /// All vShards are open again, and the backup was not restored.
        CANCELLED;

        public boolean follows(Stage before) {
            return switch (this) {
                case CLOSING -> false;
                case LOADING, WITHDRAWING -> before == CLOSING;
                case CANCELLING, DONE -> before == LOADING;
                case CANCELLED -> before == WITHDRAWING || before == CANCELLING;
            };
        }

        private String suffix() {
            return this == LOADING || this == DONE ? "" : " " + name().toLowerCase(Locale.ROOT);
        }
    }

    /// The incomplete restore according to the cluster's settings; null if there is none.
    public static @Nullable RestoreState in(Map<String, String> settings) {
        String text = settings.getOrDefault(INCOMPLETE, "");
        String[] words = text.split(" ", -1);
        if (words.length < 2 || !words[1].matches("[0-9]{1,18}")) {
            return null;
        }
        return Stream.of(Stage.values())
                .map(stage -> new RestoreState(words[0], Long.parseLong(words[1]), stage))
                .filter(state -> state.text().equals(text))
                .findFirst()
                .orElse(null);
    }

    /// The same restore at another stage.
    public RestoreState at(Stage next) {
        return new RestoreState(name, number, next);
    }

    /// Why other operations are refused meanwhile, and what to do.
    public String refusal() {
        return "the restore of backup " + name + REFUSAL_END;
    }

    /// Whether a message has the [#refusal] of some restore.
    public static boolean isRefusal(String message) {
        return message.contains(REFUSAL_END);
    }

    /// The entry that stores this state, without any check.
    public MetadataEntry stored() {
        boolean hasEnded = stage == Stage.DONE || stage == Stage.CANCELLED;
        return hasEnded
                ? new MetadataEntry.Batch(
                        List.of(
                                new MetadataEntry.SetClusterSetting(LAST, text()),
                                new MetadataEntry.SetClusterSetting(INCOMPLETE, "")))
                : new MetadataEntry.SetClusterSetting(INCOMPLETE, text());
    }

    public String text() {
        return name + " " + number + stage.suffix();
    }
}
