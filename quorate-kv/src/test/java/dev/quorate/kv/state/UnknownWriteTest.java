package dev.quorate.kv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.UnknownCommand;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.WriteCodec;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Writes of a newer version.
class UnknownWriteTest {
    private static final Bytes NEWER_FORMAT = Bytes.wrap(new byte[] {3, 1, 0});
    private static final Bytes NEWER_OPCODE = Bytes.wrap(new byte[] {1, 127, 0});

    @Test
    void writeOfANewerVersionStopsTheStateMachine() {
        for (Bytes newer : List.of(NEWER_FORMAT, NEWER_OPCODE)) {
            TestMachine test = new TestMachine();
            assertThatThrownBy(() -> test.raw(newer))
                    .isInstanceOf(UnknownCommand.class)
                    .hasMessageContaining("entry 1")
                    .hasMessageContaining("opcode " + newer.at(1));
        }
    }

    @Test
    void malformedWriteIsAnsweredWithAnError() {
        assertThat(new TestMachine().raw(Bytes.wrap(new byte[] {1, 1, 9})))
                .isInstanceOf(Reply.Failure.class);
    }

    @Test
    void versionOfAWriteIsDetected() {
        try (KvStateMachines machines = KvStateMachines.memory()) {
            Bytes write = WriteCodec.encode(new KvWrite.Persist(Bytes.utf8("k")));
            assertThat(machines.versionOf(write)).isEqualTo(1);
            assertThat(machines.versionOf(NEWER_FORMAT))
                    .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
            assertThat(machines.versionOf(NEWER_OPCODE))
                    .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
        }
    }
}
