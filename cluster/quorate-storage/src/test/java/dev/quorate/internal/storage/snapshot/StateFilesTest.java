package dev.quorate.internal.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// States of machines without files of their own.
class StateFilesTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);

    @TempDir Path directory;

    private final ArrayDeque<Runnable> background = new ArrayDeque<>();

    @Test
    void theNewestStateIsThereAfterARestart() {
        try (FileDisk disk = FileDisk.ofReplaceable(directory)) {
            StateFiles files = StateFiles.open(disk, List.of(G1, G2), background::add);
            files.replace(G1, new LogPosition(1, 10), 100, state("old"));
            files.replace(G2, new LogPosition(1, 5), 50, state("other"));
            files.replace(G1, new LogPosition(2, 20), 200, state("x".repeat(200_000)));
        }
        try (FileDisk disk = FileDisk.ofReplaceable(directory)) {
            StateFiles files = StateFiles.open(disk, List.of(G1), background::add);
            assertThat(files.saved(G1))
                    .isEqualTo(new StateStore.Saved(new LogPosition(2, 20), 200, 200_000));
            assertThat(read(files, G1)).isEqualTo("x".repeat(200_000));
            assertThat(files.saved(G2)).isNull();
            assertThat(disk.list()).hasSize(1);
        }
    }

    @Test
    void oneSaveOfAGroupRunsAtATimeAndADeletionCancelsIt() {
        try (FileDisk disk = FileDisk.ofReplaceable(directory)) {
            StateFiles files = StateFiles.open(disk, List.of(G1), background::add);
            assertThat(files.begin(G1, new LogPosition(1, 1), 1, state("first"))).isTrue();
            assertThat(files.begin(G1, new LogPosition(1, 2), 2, state("second"))).isFalse();
            assertThat(files.saved(G1)).isNull();
            background.remove().run();
            assertThat(read(files, G1)).isEqualTo("first");

            // when the replica ends while its state is written
            assertThat(files.begin(G1, new LogPosition(1, 3), 3, state("third"))).isTrue();
            files.delete(G1);
            background.remove().run();

            // then nothing remains that a later replica could take for its own
            assertThat(files.saved(G1)).isNull();
            assertThat(disk.list()).isEmpty();
        }
    }

    @Test
    void aStateThatDoesNotLoadIsNotSavedAndIsReportedUntilOneDoes() {
        try (FileDisk disk = FileDisk.ofReplaceable(directory)) {
            StateFiles files = StateFiles.open(disk, List.of(G1, G2), Runnable::run);
            List<GroupId> logged = new ArrayList<>();
            files.onFailure((group, _) -> logged.add(group));
            Checkpoint unloadable =
                    new Checkpoint() {
                        @Override
                        public void verify() {
                            throw new IllegalStateException("does not load");
                        }

                        @Override
                        public void writeTo(dev.quorate.api.StateMachine.SnapshotWriter out) {
                            out.write(new byte[1], 0, 1);
                        }

                        @Override
                        public void close() {}
                    };

            files.begin(G1, new LogPosition(1, 1), 1, unloadable);
            files.begin(G2, new LogPosition(1, 1), 1, state("good"));

            assertThat(files.saved(G1)).isNull();
            assertThat(files.trouble()).contains("g1", "does not load");
            assertThat(logged).containsExactly(G1);
            files.begin(G1, new LogPosition(1, 2), 2, state("good"));
            assertThat(files.trouble()).isEmpty();
        }
    }

    @Test
    void aFailedSaveKeepsThePreviousState() {
        try (FileDisk disk = FileDisk.ofReplaceable(directory)) {
            StateFiles files = StateFiles.open(disk, List.of(G1), background::add);
            files.replace(G1, new LogPosition(1, 1), 1, state("good"));
            Checkpoint failing =
                    new Checkpoint() {
                        @Override
                        public void writeTo(SnapshotWriter out) {
                            throw new IllegalStateException("broken");
                        }

                        @Override
                        public void close() {}
                    };
            assertThat(files.begin(G1, new LogPosition(1, 2), 2, failing)).isTrue();
            background.remove().run();
            assertThat(files.trouble()).contains("broken");
            assertThat(read(files, G1)).isEqualTo("good");
            assertThat(disk.list()).hasSize(1);
            assertThatThrownBy(() -> files.replace(G1, new LogPosition(1, 3), 3, failing))
                    .hasMessage("broken");
            assertThat(read(files, G1)).isEqualTo("good");
        }
    }

    private static Checkpoint state(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new Checkpoint() {
            @Override
            public void writeTo(SnapshotWriter out) {
                out.write(bytes, 0, bytes.length);
            }

            @Override
            public void close() {}
        };
    }

    private static String read(StateFiles files, GroupId group) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] piece = new byte[1_000];
        try (SnapshotExchange.Content in = files.open(group)) {
            for (int read = in.read(piece, 0, piece.length);
                    read >= 0;
                    read = in.read(piece, 0, piece.length)) {
                all.write(piece, 0, read);
            }
        }
        return all.toString(StandardCharsets.UTF_8);
    }
}
