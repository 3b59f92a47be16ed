package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.kv.command.DataCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The rows by which replicas of the store are compared.
class KvScanTest {
    private static final int SLOT = KeySlot.of(new byte[] {'k'});
    private static final Rows ROWS = new Rows(new GroupId(1), 0);

    private final TestMachine test = new TestMachine();

    @BeforeEach
    void writeAllTypes() {
        test.write(new KvWrite.Append(Bytes.utf8("{k}string"), Bytes.utf8("text"), 100));
        write("rpush {k}list a b c");
        write("sadd {k}set a b");
        write("zadd {k}zset 1 a 2 b");
        write("xadd {k}stream 1-1 f v");
        for (String group : List.of("first", "second", "third")) {
            write("xgroup create {k}stream " + group + " 0");
            write("xreadgroup group " + group + " reader streams {k}stream >");
        }
    }

    @Test
    void everyRowIsReturnedOnceWhateverThePageSize() {
        expiring("later", 9_000_000);
        List<String> stored = new ArrayList<>();
        test.rows()
                .forEach((row, value) ->
                        stored.add(row.substring(2 * ROWS.first().length()) + "=" + value));
        stored.removeFirst(); // the status, of which the number of keys is compared
        for (int bytesMax : List.of(1, 700, 1 << 20)) {
            assertThat(rows(test.machine.scan(), bytesMax))
                    .containsAll(stored)
                    .hasSize(stored.size() + 1);
        }
    }

    @Test
    void laterWritesAndGenerationsDoNotShow() {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (StateMachine.Checkpoint state = test.machine.checkpoint()) {
            state.writeTo(snapshot::write);
        }
        TestMachine restored = new TestMachine();
        restored.machine.restore(1_000, new ByteArrayInputStream(snapshot.toByteArray())::read);
        StateScan before = test.machine.scan();
        write("lset {k}list 1 changed");
        assertThat(rows(before, 1))
                .isEqualTo(rows(restored.machine.scan(), 1))
                .isNotEqualTo(rows(test.machine.scan(), 1));
    }

    @Test
    void elementsOfRemovedCollectionsAndConsumerGroupsAreLeftOut() {
        test.write(new KvWrite.Delete(List.of(Bytes.utf8("{k}zset"))));
        assertThatASweepChangesNothing();
        write("xgroup destroy {k}stream second");
        assertThatASweepChangesNothing();
    }

    @Test
    void expiredKeysAreLeftOut() {
        for (int i = 0; i < KvStateMachine.SWEEP_MAX + 5; i++) {
            expiring("key" + i, 2_000_000);
        }
        test.at(3_000_000).tick();
        assertThatASweepChangesNothing();
    }

    private void assertThatASweepChangesNothing() {
        int stored = test.rows().size();
        List<String> unswept = rows(test.machine.scan(), 4_096);
        test.tick();
        assertThat(test.rows()).hasSizeLessThan(stored);
        assertThat(rows(test.machine.scan(), 4_096)).isEqualTo(unswept);
    }

    private void expiring(String key, long atMicros) {
        test.write(
                new KvWrite.Set(
                        Bytes.utf8(key),
                        Bytes.utf8("v"),
                        KvWrite.Condition.ALWAYS,
                        KvWrite.Answer.OK,
                        new Expiry.At(atMicros)));
    }

    private void write(String line) {
        List<Bytes> words = Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList();
        assertThat(test.write(new KvWrite.Call(new DataCall(SLOT, words, 1 << 20))))
                .isNotInstanceOf(Reply.Failure.class);
    }

    private static List<String> rows(StateScan scan, int bytesMax) {
        List<String> rows = new ArrayList<>();
        try (scan) {
            StateScan.Page page;
            do {
                page = scan.next(bytesMax);
                page.rows().forEach(row -> rows.add(hex(row.key()) + "=" + hex(row.value())));
            } while (!page.isLast());
        }
        return rows.stream().sorted().toList();
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
