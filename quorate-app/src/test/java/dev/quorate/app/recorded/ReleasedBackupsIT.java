package dev.quorate.app.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.recorded.UnpackedRecording.Recording;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The current build restores the backups and archives of every release into a new cluster.
@Tag("full")
class ReleasedBackupsIT {
    @TempDir private Path directory;

    /// Applications have backups from cluster version 4 on.
    static Stream<Arguments> programs() {
        return ReleasedDataIT.programs().filter(one -> ((Recording) one.get()[0]).version >= 4);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FIRST")
    void aStoreReturnsToItsBackupAndToAMomentOfItsArchive(Recording release) throws Exception {
        var node =
                new Founders.Founder(
                        directory.resolve("new/node-1"), "127.0.0.1:7711", "", "", Map.of());
        Founders.prepare(new Founders.Plan(List.of(node), 1, 1, directory.resolve("ca")));
        try (var data = new UnpackedRecording(directory, release.archive, "store")) {
            data.startStore("new", 1);
            data.awaitStore();

            restore(data, "store", "backup");
            data.assertRestored(release, "store/backup.txt");
            try (StoreSession store = data.connect()) {
                store.call("flushall");
            }
            restore(data, "store", Files.readString(directory.resolve("store/moment.txt")));
            data.assertRestored(release, "store/archive.txt");
        }
    }

    @ParameterizedTest
    @MethodSource("programs")
    void anApplicationGetsAllItsData(Recording release, String name) throws Exception {
        RecordedProgram program = RecordedProgram.named(name);
        program.found(directory.resolve("new"));
        try (var data = new UnpackedRecording(directory, release.archive, name)) {
            Quorate node = data.startProgram(program, directory.resolve("new"));

            restore(data, name, "latest");

            assertThat(program.read(node))
                    .containsExactlyElementsOf(
                            Files.readAllLines(directory.resolve(name).resolve("contents.txt")));
        }
    }

    private void restore(UnpackedRecording data, String part, String at) throws Exception {
        Map<String, Object> source = ReleaseRecorder.backups(directory.resolve(part));
        source.put("at", at);
        data.admin().post("/v1/backups/restore", source);
        data.admin().awaitJob();
    }
}
