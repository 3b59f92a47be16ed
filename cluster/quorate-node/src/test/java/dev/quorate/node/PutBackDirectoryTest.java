package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.node.health.Problem;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The whole directory of a node is copied while it runs, the cluster goes on, and the copy is
/// started: in place of the node, or beside it (rules R7, R25).
@Tag("full")
@Tag("always")
class PutBackDirectoryTest {
    private static final GroupId GROUP = new GroupId(1);

    @TempDir Path directory;
    private Trio trio;
    private int victim;
    private int other;
    private Path home;
    private Path copy;

    @BeforeEach
    void start() throws Exception {
        trio = new Trio(directory, Map.of("journal.segment", "8MiB"));
        trio.startAll();
        victim = trio.followerOf(GROUP);
        other = victim == 1 ? 2 : 1;
        home = directory.resolve("n" + victim);
        copy = directory.resolve("copy");
        trio.write(victim, GROUP, "key=old");
        copyWhileNothingIsWritten(home, copy);
        trio.write(victim, GROUP, "key=new");
        // the write may be answered before this follower has it
        trio.awaitWritten(victim, GROUP);
        // its next start tells the others where this life has ended
        trio.stop(victim);
        trio.start(victim);
    }

    @AfterEach
    void close() {
        trio.close();
    }

    @Test
    void aDirectoryThatWasPutBackIsRefusedAndNothingIsLost() throws Exception {
        trio.stop(victim);
        delete(home);
        copy(copy, home);

        trio.begin(victim);

        String why = awaitRemoved(trio.node(victim));
        assertThat(why).contains("has lost data", "restored from an older copy");
        assertThat(trio.read(other, GROUP, "key")).isEqualTo("new");
        trio.write(other, GROUP, "key=newer");
        // and it stays so, with a sentence that says what to do
        trio.stop(victim);
        assertThatThrownBy(() -> trio.begin(victim))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("has lost data")
                .hasMessageContaining("join with a new token");
    }

    @Test
    void aCopyThatIsStartedBesideTheNodeIsRefusedAndTheNodeGoesOn() throws Exception {
        try (Quorate second = trio.beginCopy(copy)) {
            assertThat(awaitRemoved(second)).contains("has lost data", "or is a copy");
        }

        trio.write(victim, GROUP, "key=newer");
        assertThat(trio.read(other, GROUP, "key")).isEqualTo("newer");
        Trio.patiently().until(trio.node(victim)::lifecycle, Lifecycle.Ready.class::isInstance);
    }

    @Test
    void aCopyWithANewAddressVotesOnlyOnceAllPeersHaveAcceptedIt() throws Exception {
        int third = 6 - victim - other;
        trio.stop(victim);
        trio.stop(third);
        delete(copy);
        copy(home, copy);

        try (Quorate moved = trio.beginCopy(copy)) {
            // with its votes, the two nodes would be a majority
            Trio.patiently()
                    .until(() ->
                            moved.status().counts().dropped() > 50
                                    || moved.lifecycle() instanceof Lifecycle.Ready);
            assertThat(moved.status().groups()).allMatch(group -> group.leader() == null);
            assertThat(moved.status().toString()).contains("links.moved-from");

            trio.start(third);
            Trio.patiently().until(moved::lifecycle, Lifecycle.Ready.class::isInstance);

            trio.begin(victim);
            QuorateBuilderTest.awaitProblem(trio.node(other), Problem.Kind.DIRECTORY_COPIED);
            QuorateBuilderTest.awaitProblem(trio.node(victim), Problem.Kind.DIRECTORY_COPIED);
        }
    }

    /// What a node says when it has been told to go.
    private static String awaitRemoved(Quorate node) {
        Lifecycle end =
                Trio.patiently().until(node::lifecycle, Lifecycle.Removed.class::isInstance);
        return ((Lifecycle.Removed) end).why();
    }

    /// Repeats the copy until it is whole. A node that finds half a record reports the damage
    /// itself.
    private static void copyWhileNothingIsWritten(Path from, Path to) throws IOException {
        copy(from, to);
        while (!isSame(from, to)) {
            delete(to);
            copy(from, to);
        }
    }

    private static boolean isSame(Path from, Path to) throws IOException {
        for (Path file : walk(from)) {
            Path copied = to.resolve(from.relativize(file));
            if (!Files.exists(copied)
                    || (Files.isRegularFile(file) && Files.mismatch(file, copied) >= 0)) {
                return false;
            }
        }
        return true;
    }

    static void copy(Path from, Path to) throws IOException {
        for (Path file : walk(from)) {
            Files.copy(file, to.resolve(from.relativize(file)));
        }
    }

    private static void delete(Path root) throws IOException {
        for (Path file : walk(root).reversed()) {
            Files.delete(file);
        }
    }

    private static List<Path> walk(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted(Comparator.naturalOrder()).toList();
        }
    }
}
