package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keys of a vShard that is being received, from another group or a backup, and their expiry.
class ReceivedKeysTest {
    private static final Bytes LIST = Bytes.utf8("{t}l");
    private static final int SLOT = KeySlot.of(LIST.toByteArray());
    private static final VShardId VSHARD = KeySlot.vshardOfSlot(SLOT);
    private static final int ENOUGH = 1 << 20;

    private final TestMachine source = new TestMachine();
    private final TestMachine target = new TestMachine();
    private final ShardTable table = new ShardTable(List.of());

    private static void expire(TestMachine at, long micros) {
        at.write(new KvWrite.Expire(LIST, new Expiry.At(micros), false, false, KvWrite.Bound.ANY));
    }

    private void apply(ShardChange change) {
        Command next = target.next(Bytes.EMPTY);
        ShardTable.Decision decision = table.decide(change, next.index(), next.stampMicros());
        Bytes work =
                change instanceof ShardChange.Load load
                        ? target.machine.loading(load.piece(), load.results())
                        : Bytes.EMPTY;
        Command command =
                new Command(
                        next.index(),
                        next.stampMicros(),
                        work,
                        decision.remember(),
                        decision.forget());
        table.applied(decision, target.machine.apply(List.of(command)).getFirst());
    }

    private void load(Copy from, long number) {
        Bytes piece = from.next(ENOUGH).content();
        apply(new ShardChange.Load(VSHARD, 1, 1, number, piece, List.of()));
    }

    /// Number of rows with elements of collections.
    private long elements() {
        return target.rows().keySet().stream()
                .map(row -> Bytes.wrap(HexFormat.of().parseHex(row)))
                .filter(row -> Rows.shardOf(row) >= 0 && !Rows.isData(Rows.suffix(row)))
                .count();
    }

    @Test
    void aListWhoseExpiryWasPostponedMeanwhileKeepsItsElements() {
        List<Bytes> words = Stream.of("rpush", "{t}l", "a", "b").map(Bytes::utf8).toList();
        source.write(new KvWrite.Call(new DataCall(SLOT, words, ENOUGH)));
        expire(source, 2_000_000);
        apply(new ShardChange.Receive(VSHARD, 1, 1));
        try (Copy copy = source.machine.copy(VSHARD)) {
            load(copy, 1);
            expire(source, 9_000_000);
            target.at(3_000_000).tick();
            target.tick();
            load(copy, 2);
        }
        apply(new ShardChange.Activate(VSHARD, 1, 0));
        target.tick();
        assertThat(elements()).isEqualTo(2);
        assertThat(target.machine.tickAtMicros()).isEqualTo(9_000_000);

        target.at(9_000_000).tick();
        target.tick();
        assertThat(elements()).isZero();
    }

    @Test
    void aKeyThatHasExpiredMeanwhileIsRemovedAfterwards() {
        List<Bytes> words = Stream.of("rpush", "{t}l", "a", "b").map(Bytes::utf8).toList();
        source.write(new KvWrite.Call(new DataCall(SLOT, words, ENOUGH)));
        expire(source, 2_000_000);
        apply(new ShardChange.Receive(VSHARD, 1, 1));
        try (Copy copy = source.machine.copy(VSHARD)) {
            load(copy, 1);
        }
        target.at(3_000_000).tick();
        apply(new ShardChange.Activate(VSHARD, 1, 0));
        assertThat(target.machine.tickAtMicros()).isEqualTo(2_000_000);
        target.tick();
        target.tick();
        assertThat(elements()).isZero();
        assertThat(target.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
    }

    /// A reopened machine finds such a key, so one that keeps running must, too.
    @Test
    void aKeyFromBeforeTheReceptionExpiresAfterwards() {
        target.write(TextLog.write("set @old v pxat 2000"));
        apply(new ShardChange.Receive(VSHARD, 1, 1));
        target.at(3_000_000).tick();
        apply(new ShardChange.Activate(VSHARD, 1, 0));

        target.tick();

        assertThat(target.read(new KvQuery.Size())).isEqualTo(new Reply.Int(0));
    }
}
