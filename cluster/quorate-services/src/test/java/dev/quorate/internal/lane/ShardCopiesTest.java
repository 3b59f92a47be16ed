package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.core.NodeEffect.CopyShard;
import dev.quorate.internal.core.NodeInput.ShardCopied;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.session.LoadParts;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.SessionedMachine;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.service.Counters;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Pieces that are larger than a log entry may be.
class ShardCopiesTest {
    private static final GroupId G1 = new GroupId(1);
    private static final int PIECE_BYTES = 256;
    private static final String KEY = "k".repeat(5_000);
    private static final VShardId V = KeySlot.vshardOf(Bytes.utf8(KEY).toByteArray());
    private static final Bytes ADD = new ServiceRequest("a", KEY, Bytes.utf8("1")).encode();
    private static final SessionKey WRITE = new SessionKey(V.value(), 1, 2, 3, 1_000_000);

    private final Services services = Services.of(Counters.named("a"));
    private final SessionedMachine source = new SessionedMachine(services.open(G1));
    private final StateMachine target = services.open(new GroupId(2));
    private final ShardCopies copies = new ShardCopies();
    private long index;
    private long pieces;

    @BeforeEach
    void begin() {
        apply(source, new SessionCommand(WRITE, ADD).encode());
        onTarget(new ShardChange.Receive(V, 1, 1));
    }

    @Test
    void aLargeKeyArrivesWithItsResultsAndLeavesNoParts() {
        copyAll();

        assertThat(read(target)).isEqualTo(read(source.machine()));
        assertThat(new SessionedMachine(target).resultsOf(V))
                .hasSize(1)
                .isEqualTo(source.resultsOf(V));
    }

    @Test
    void aWriteBetweenTheFirstPartAndAFreezeArrives() {
        copyOne();
        apply(
                source,
                new SessionCommand(new SessionKey(V.value(), 1, 2, 4, 1_000_000), ADD).encode());
        apply(source, new ShardChange.Freeze(V, 1, 2).encode());

        copyAll();

        assertThat(read(target)).isEqualTo(read(source.machine()));
    }

    @Test
    void aCancelledMoveLeavesNoParts() {
        copyOne();
        assertThat(target.remembered()).anyMatch(LoadParts::isPart);

        onTarget(new ShardChange.Discard(V, 1));

        assertThat(target.remembered()).noneMatch(LoadParts::isPart);
    }

    private void copyAll() {
        while (!copyOne()) {
            assertThat(pieces).isLessThan(1_000);
        }
    }

    private boolean copyOne() {
        pieces++;
        ShardCopied next = copies.next(new CopyShard(G1, V, 1, pieces, PIECE_BYTES), source);
        ShardChange load = new ShardChange.Load(V, 1, 1, pieces, next.piece(), next.results());
        assertThat(load.encode().length()).isLessThan(2 * PIECE_BYTES);
        onTarget(load);
        onTarget(load); // a retry
        return next.isLast();
    }

    /// Each entry finds only what the machine has kept, as after a restart.
    private void onTarget(ShardChange change) {
        apply(new SessionedMachine(target), change.encode());
    }

    private void apply(SessionedMachine machine, Bytes payload) {
        index++;
        machine.apply(List.of(new Entry(1, index, index, Entry.Kind.SESSION_COMMAND, payload)));
    }

    private String read(StateMachine machine) {
        return machine.query(ADD, new StateMachine.QueryContext(index, index, 0, Long.MAX_VALUE))
                .toUtf8();
    }

    @Test
    void aKeyThatChangesDuringEveryPieceMakesTheCopyFallBehind() {
        List<ShardCopied.Status> seen = new ArrayList<>();
        for (int piece = 0; piece < 30; piece++) {
            seen.add(
                    copies.next(
                                    new CopyShard(G1, V, 1, CopyShard.FIRST + piece, KEY.length()),
                                    source)
                            .status());
            apply(
                    source,
                    new SessionCommand(new SessionKey(V.value(), 1, 2, 4 + piece, 1_000_000), ADD)
                            .encode());
        }
        assertThat(seen).startsWith(ShardCopied.Status.COPIED).endsWith(ShardCopied.Status.BEHIND);
    }
}
