package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The format of snapshots (`docs/formats/kv-snapshot.md`), which all later versions must read.
/// `-Dgolden.rewrite=true` writes the golden file again.
class SnapshotFormatTest {
    private static final Path GOLDEN = Path.of("src/test/resources/kv-snapshot.hex");
    private static final GroupId GROUP = new GroupId(1);

    @Test
    void formatOfSnapshotsIsStable() throws Exception {
        try (KvStateMachines machines = KvStateMachines.memory();
                StateMachine machine = machines.open(GROUP);
                StateMachine other = machines.open(new GroupId(2))) {
            // given a key, a key that expires, and a saved result
            machine.apply(
                    List.of(
                            new Command(4, 1_000, set("a", "1", new Expiry.Never())),
                            new Command(
                                    7,
                                    2_000,
                                    set("b", "22", new Expiry.After(60_000)),
                                    Bytes.utf8("name"),
                                    List.of())));

            // when
            byte[] written = content(machine);

            // then
            if (Boolean.getBoolean("golden.rewrite")) {
                Files.writeString(GOLDEN, HexFormat.of().formatHex(written) + "\n");
            }
            byte[] golden = HexFormat.of().parseHex(Files.readString(GOLDEN).strip());
            assertThat(written).isEqualTo(golden);

            // and another state machine can be restored from it
            ByteArrayInputStream in = new ByteArrayInputStream(golden);
            other.restore(7, in::read);
            assertThat(content(other)).isEqualTo(golden);
        }
    }

    private static Bytes set(String key, String value, Expiry expiry) {
        return WriteCodec.encode(
                new KvWrite.Set(
                        Bytes.utf8(key), Bytes.utf8(value), Condition.ALWAYS, Answer.OK, expiry));
    }

    private static byte[] content(StateMachine machine) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Checkpoint checkpoint = machine.checkpoint()) {
            checkpoint.writeTo(out::write);
        }
        return out.toByteArray();
    }
}
