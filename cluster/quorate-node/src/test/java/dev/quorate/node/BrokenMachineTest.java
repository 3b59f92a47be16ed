package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Faults of the application's state machine: its clients learn the cause at once.
class BrokenMachineTest {
    private static final GroupId G1 = new GroupId(1);
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir Path directory;

    @Test
    void aWriteThatStopsTheMachineAndAllLaterOnesNameTheCause() {
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            Outcome first = write(node, "!");
            assertThat(first)
                    .isInstanceOfSatisfying(
                            Outcome.Unknown.class,
                            unknown -> assertThat(unknown.sentence()).contains("as asked"));
            assertThat(write(node, "k=1"))
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            refused -> assertThat(refused.sentence()).contains("as asked"));
        }
    }

    @Test
    void aMissingResultIsReportedLikeAFailure() {
        StateMachineFactory factory =
                _ ->
                        new Registers() {
                            @Override
                            public List<Bytes> apply(List<Command> commands) {
                                boolean isTick = commands.getLast().command().isEmpty();
                                return isTick
                                        ? super.apply(commands)
                                        : Collections.nCopies(commands.size(), null);
                            }
                        };
        try (Quorate node = Quorate.startSingle(directory, factory)) {
            assertThat(write(node, "k=1").toString()).contains("returned null");
        }
    }

    @Test
    void aFactoryThatFailsIsNamedByTheStart() {
        StateMachineFactory broken =
                group -> {
                    throw new IllegalStateException("no driver for " + group);
                };
        assertThatThrownBy(() -> Quorate.startSingle(directory, broken))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("no driver for g");

        StateMachineFactory empty = _ -> null;
        assertThatThrownBy(() -> Quorate.startSingle(directory, empty))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("returned null");

        // nothing is lost: it starts with a factory that works
        Quorate.startSingle(directory, group -> new Registers()).close();
    }

    @Test
    void aVersionThatCannotBeDeterminedRefusesOnlyItsCommand() {
        StateMachineFactory factory =
                new StateMachineFactory() {
                    @Override
                    public StateMachine open(GroupId group) {
                        return new Registers();
                    }

                    @Override
                    public int versionOf(Bytes command) {
                        if (command.toUtf8().equals("?")) {
                            throw new IllegalStateException("what is this");
                        }
                        return 1;
                    }
                };
        try (Quorate node = Quorate.startSingle(directory, factory)) {
            assertThat(write(node, "?").toString()).contains("what is this");
            assertThat(write(node, "k=1")).isInstanceOf(Outcome.Applied.class);
        }
    }

    private static Outcome write(Quorate node, String command) {
        return node.group(G1).submit(Bytes.utf8(command), HOUR, Reach.FORWARD).join();
    }
}
