package dev.quorate.metadata;

/// The setting that keeps tasks from running until an operator resumes them (rule M13).
public final class TaskPause {
    /// Its value names the cause.
    public static final String SETTING = "cluster.tasks.paused";

    private TaskPause() {}

    /// Why tasks wait, such as `a recovery`; empty if they run.
    public static String causeIn(MetadataView view) {
        return view.settings().getOrDefault(SETTING, "");
    }

    /// The entry that pauses them.
    public static MetadataEntry after(String cause) {
        return new MetadataEntry.SetClusterSetting(SETTING, cause);
    }

    /// The entry that resumes them.
    public static MetadataEntry end() {
        return after("");
    }
}
