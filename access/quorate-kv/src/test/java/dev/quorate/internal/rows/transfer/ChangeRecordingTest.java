package dev.quorate.internal.rows.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.kv.command.DataCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The rows that a group records for an archive.
class ChangeRecordingTest {
    private static final int SLOT = KeySlot.of(Bytes.utf8("{t}").toByteArray());
    private static final VShardId VSHARD = KeySlot.vshardOfSlot(SLOT);

    private static final String[] COMMANDS = {
        "rpush {t}l a b c",
        "lpop {t}l",
        "ltrim {t}l 0 5",
        "sadd {t}s a b c",
        "spop {t}s",
        "zadd {t}z 1 a 2 b -3 c",
        "zremrangebyrank {t}z 0 0",
        "copy {t}z {t}x replace",
        "rename {t}l {t}k",
        "xadd {t}q maxlen 3 * a 1 b 2",
        "xgroup create {t}q g 0 mkstream",
        "xreadgroup group g one count 2 streams {t}q >",
        "xgroup destroy {t}q g",
        "copy {t}q {t}r replace",
        "hincrbyfloat {t}h a 0.5",
        "setbit {t}b 9 1",
    };

    private static Bytes write(String line) {
        List<Bytes> words = Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList();
        return WriteCodec.encode(new KvWrite.Call(new DataCall(SLOT, words, 1 << 20)));
    }

    private static KvWrite set(int bytes, Expiry expiry) {
        return new KvWrite.Set(
                Bytes.utf8("{t}a"),
                Bytes.wrap(new byte[bytes]),
                KvWrite.Condition.ALWAYS,
                KvWrite.Answer.OK,
                expiry);
    }

    private static List<RowChange> changes(TestMachine of) {
        return RowChange.list(of.recorded().rows());
    }

    /// Rows of vShards, without group and generation.
    private static Map<String, String> rows(TestMachine of) {
        Map<String, String> rows = new TreeMap<>();
        of.rows()
                .forEach((row, value) -> {
                    Bytes key = Bytes.wrap(HexFormat.of().parseHex(row));
                    if (Rows.shardOf(key) >= 0) {
                        rows.put(hex(Rows.suffix(key)), value);
                    }
                });
        return rows;
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    @Test
    void changesUpToAnyMomentGiveTheRowsOfThatMoment() {
        Random random = new Random(28);
        TestMachine recorded = new TestMachine();
        TestMachine stopped = new TestMachine();
        for (String command : COMMANDS) {
            recorded.machine.apply(List.of(recorded.next(write(command))));
            stopped.machine.apply(List.of(stopped.next(write(command))));
        }
        Map<String, String> replayed = rows(recorded);
        recorded.record();
        stopped.record();
        long moment = 0;
        List<Command> batch = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Bytes write = write(COMMANDS[random.nextInt(COMMANDS.length)]);
            if (i < 500) {
                Command command = stopped.next(write);
                stopped.machine.apply(List.of(command));
                moment = command.stampMicros();
            }
            batch.add(recorded.next(write));
            if (random.nextInt(30) == 0) {
                recorded.machine.apply(batch);
                batch.clear();
            }
        }

        for (RowChange change : changes(recorded)) {
            if (change.micros() <= moment && change.value() == null) {
                replayed.remove(hex(change.row()));
            } else if (change.micros() <= moment) {
                replayed.put(hex(change.row()), hex(change.value()));
            }
            assertThat(change.vshard()).isEqualTo(VSHARD);
        }
        assertThat(replayed).isEqualTo(rows(stopped));
    }

    @Test
    void aVShardThatWasGivenAwayIsNotRecorded() {
        TestMachine source = new TestMachine();
        source.record();
        source.write(set(10, new Expiry.At(9_000_000)));
        int before = changes(source).size();

        ShardTable table = new ShardTable(List.of());
        for (ShardChange step :
                List.of(
                        new ShardChange.Freeze(VSHARD, 1, 1),
                        new ShardChange.HandOver(VSHARD, 1, 1))) {
            Command next = source.next(Bytes.EMPTY);
            ShardTable.Decision decision = table.decide(step, next.index(), next.stampMicros());
            Command command =
                    new Command(
                            next.index(),
                            next.stampMicros(),
                            Bytes.EMPTY,
                            decision.remember(),
                            decision.forget());
            table.applied(decision, source.machine.apply(List.of(command)).getFirst());
        }
        source.at(10_000_000).tick(); // removes the expired key, which has another owner now

        assertThat(before).isPositive();
        assertThat(changes(source)).hasSize(before);
        source.machine.apply(List.of(source.next(ArchiveTick.END.encode())));
        source.record();
        source.machine.apply(List.of(source.next(write("rpush {t}l a"))));
        assertThat(changes(source)).as("known from the kept rows").isEmpty();
    }

    private static long step(
            TestMachine test, long micros, SlotSet locked, SlotSet unlocked, Bytes... writes) {
        Command command =
                test.next(
                        test.machine.transacting(
                                new TransactionStep(
                                        List.of(writes), micros, List.of(), locked, unlocked)));
        test.machine.apply(List.of(command));
        return command.stampMicros();
    }

    @Test
    void aTransactionIsRecordedAtItsTimeWithItsStagedRowsAndHoldsBackTheClosedTime() {
        TestMachine test = new TestMachine();
        test.write(
                new KvWrite.Set(
                        Bytes.utf8("other"),
                        Bytes.EMPTY,
                        KvWrite.Condition.ALWAYS,
                        KvWrite.Answer.OK,
                        new Expiry.At(9_000_000)));
        long locked = step(test, 0, SlotSet.of(SLOT), SlotSet.NONE);
        test.record();
        step(test.at(7_000_000), 7_000_000, SlotSet.NONE, SlotSet.NONE, write("setbit {t}b 9 1"));
        assertThat(test.recorded().end()).isZero();
        assertThat(test.recorded().closedMicros()).isEqualTo(locked - 1);

        long finished =
                step(
                        test.at(10_000_000),
                        8_000_000,
                        SlotSet.NONE,
                        SlotSet.of(SLOT),
                        write("setbit {t}c 9 1"));

        assertThat(test.recorded().closedMicros()).isEqualTo(finished);
        assertThat(changes(test))
                .extracting(RowChange::micros, row -> row.value() == null)
                .as("the expiry in another slot keeps the time of the entry")
                .containsExactlyInAnyOrder(
                        tuple(8_000_000L, false), tuple(8_000_000L, false), tuple(finished, true));
    }
}
