package dev.quorate.internal.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchMachineTest {
    private static final GroupId GROUP = new GroupId(1);

    @TempDir Path directory;

    private static Reply append(StateMachine machine, long index) {
        KvWrite write =
                new KvWrite.Append(
                        Bytes.utf8("k"),
                        Bytes.wrap(new byte[200_000]),
                        Limits.SMALL_VALUE_BYTES_MAX);
        return ReplyCodec.decode(
                machine.apply(
                                List.of(
                                        new StateMachine.Command(
                                                index, index, WriteCodec.encode(write))))
                        .getFirst());
    }

    @Test
    void aScratchMachineSeesTheStoreAndNeverChangesIt() {
        try (KvStateMachines machines = KvStateMachines.rocks(directory)) {
            try (StateMachine real = machines.open(GROUP)) {
                append(real, 1);
                real.flush();
            }
            try (StateMachine scratch = machines.scratch(GROUP)) {
                for (long index = 2; index <= 5; index++) {
                    assertThat(append(scratch, index)).isEqualTo(new Reply.Int(index * 200_000));
                }
            }
            try (StateMachine real = machines.open(GROUP)) {
                assertThat(real.durableApplied()).isEqualTo(1);
                assertThat(append(real, 2)).isEqualTo(new Reply.Int(400_000));
            }
        }
    }
}
