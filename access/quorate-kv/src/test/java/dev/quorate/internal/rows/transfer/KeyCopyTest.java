package dev.quorate.internal.rows.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyCopyTest {
    private static final VShardId VSHARD = KeySlot.vshardOf(Bytes.utf8("k").toByteArray());

    private final TestMachine source = new TestMachine();
    private final TestMachine target = new TestMachine();
    private int keys;

    private void write(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            source.write(new KvWrite.Increment(Bytes.utf8("{k}" + prefix + keys++), 1));
        }
    }

    private boolean send(ShardedStateMachine.Copy copy, int bytes) {
        ShardedStateMachine.Piece piece = copy.next(bytes);
        target.machine.apply(
                List.of(target.next(target.machine.loading(piece.content(), List.of()))));
        return piece.isLast();
    }

    @Test
    void aCopyIsBehindOnlyIfItsChangesDoNotShrink() {
        try (ShardedStateMachine.Copy copy = source.machine.copy(VSHARD)) {
            send(copy, 100);
            write("a", 100);
            while (!send(copy, 100)) {
                assertThat(copy.isBehind()).isFalse();
            }
            for (int round = 0; round < 20; round++) {
                write("a", 10);
                send(copy, 100);
            }
            assertThat(copy.isBehind()).isTrue();
        }
    }

    @Test
    void manyChangesDuringTheFirstPassPauseWritersAndAllArrive() {
        write("m", 100);
        try (ShardedStateMachine.Copy copy = source.machine.copy(VSHARD)) {
            send(copy, 100);
            write("z".repeat(10_000), 1_000);
            assertThat(copy.isBehind())
                    .as("rows that are still to be read need no memory")
                    .isFalse();
            write("a".repeat(10_000), 1_000);
            assertThat(copy.isBehind()).isTrue();
            for (int pieces = 0; !send(copy, 1 << 18); pieces++) {
                assertThat(pieces).isLessThan(100);
            }
        }
        assertThat(target.read(new KvQuery.Size())).isEqualTo(new Reply.Int(keys));
    }

    @Test
    void elementsThatArriveAfterTheirDeletionLeaveNoRows() {
        Bytes key = Bytes.utf8("k");
        Bytes last = Bytes.utf8("last");
        List<Bytes> fields = IntStream.range(0, 10_000).mapToObj(i -> Bytes.utf8("f" + i)).toList();
        source.write(new KvWrite.HashSet(key, fields, false, KvWrite.HashSet.Answer.OK));
        source.write(
                new KvWrite.HashSet(key, List.of(last, key), false, KvWrite.HashSet.Answer.OK));
        long rows = source.rows().keySet().stream().filter(KeyCopyTest::isElement).count();
        try (ShardedStateMachine.Copy copy = source.machine.copy(VSHARD)) {
            for (int i = 0; i <= rows; i++) {
                send(copy, 1);
            }
            source.write(
                    new KvWrite.HashSet(
                            key, List.of(last, last), false, KvWrite.HashSet.Answer.OK));
            source.write(new KvWrite.Delete(List.of(key)));
            for (boolean isLast = false; !isLast; ) {
                isLast = send(copy, 1);
                IntStream.range(0, 30).forEach(_ -> target.tick());
            }
        }

        assertThat(target.rows().keySet()).noneMatch(KeyCopyTest::isElement);
    }

    private static boolean isElement(String hexRow) {
        return hexRow.startsWith("04", 34);
    }
}
