package dev.quorate.app.recorded;

import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// An application on one embedded node, which a release has run and the current build continues.
interface RecordedProgram {
    int KEYS = 20;

    /// Whether a release is writing, in which case messages and tasks fail and remain stored.
    boolean IS_RECORDING = Boolean.getBoolean("recording");

    /// The program in the class `Recorded<name>`.
    static RecordedProgram named(String name) throws ReflectiveOperationException {
        return Class.forName(RecordedProgram.class.getPackageName() + ".Recorded" + name)
                .asSubclass(RecordedProgram.class)
                .getDeclaredConstructor()
                .newInstance();
    }

    /// Prepares the directory of a new node.
    default void found(Path directory) throws IOException {
        Map<String, String> settings = Map.of("journal.segment", "8MiB", "apply.flush-every", "1h");
        var node = new Founders.Founder(directory, "", "", "", settings);
        Founders.prepare(new Founders.Plan(List.of(node), 2, 1, directory.resolveSibling("ca")));
    }

    Quorate start(Path directory) throws IOException;

    /// Writes the key with a number below [#KEYS].
    void write(Quorate node, int number);

    /// All contents that timers, messages and tasks do not change.
    List<String> read(Quorate node);

    /// The keys whose timers, messages or tasks have not each ended exactly once.
    default List<String> unfinished(Quorate node) {
        return List.of();
    }

    /// Whether the cluster can archive the program's changes.
    default boolean hasArchive() {
        return false;
    }

    /// Whether the cluster has a second group, to which vShards can move.
    default boolean hasTwoGroups() {
        return true;
    }
}
