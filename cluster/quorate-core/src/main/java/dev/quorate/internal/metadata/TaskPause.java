package dev.quorate.internal.metadata;

import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import java.util.List;

/// The settings that keep all tasks, or those of a class, from running until an operator resumes
/// them (rules M13 and M19).
public final class TaskPause {
    /// Its value names the cause.
    public static final String SETTING = "cluster.tasks.paused";

    private static final String OF_CLASS = SETTING + ".";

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

    /// Whether a setting is the pause of a class.
    public static boolean isOfClass(String setting) {
        return setting.startsWith(OF_CLASS);
    }

    /// Whether an operator has paused a class of tasks.
    public static boolean hasClass(MetadataView view, String name) {
        return !view.settings().getOrDefault(OF_CLASS + name, "").isEmpty();
    }

    /// The classes that an operator has paused.
    public static List<String> classesIn(MetadataView view) {
        return view.settings().keySet().stream()
                .filter(TaskPause::isOfClass)
                .map(key -> key.substring(OF_CLASS.length()))
                .filter(name -> hasClass(view, name))
                .toList();
    }

    /// The entry that pauses a class.
    public static MetadataEntry ofClass(String name) {
        return new MetadataEntry.SetClusterSetting(OF_CLASS + name, "an operator");
    }

    /// The entry that resumes a class.
    public static MetadataEntry endOfClass(String name) {
        return new MetadataEntry.SetClusterSetting(OF_CLASS + name, "");
    }
}
