package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.ShardedStateMachine.Piece;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.service.Counters;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The keys of a vShard move from the machine of one group to that of another.
class ServiceShardsTest {
    private static final VShardId V = ServiceShards.of("{x}1");

    private final Services both = Services.of(Counters.named("a"), Counters.named("b"));
    private final ShardedStateMachine source = (ShardedStateMachine) both.open(new GroupId(1));
    private final ShardedStateMachine target = (ShardedStateMachine) both.open(new GroupId(2));
    private long index;

    @Test
    void allKeysArriveWithWhatChangesDuringTheCopy() {
        for (int i = 0; i < 50; i++) {
            add("a", "{x}" + i, i);
            add("b", "{x}" + i, 1_000 + i);
            add("a", "elsewhere" + i, 1);
        }
        try (ShardedStateMachine.Copy copy = source.copy(V)) {
            Piece first = copy.next(40);
            assertThat(first.isLast()).isFalse();
            load(first);
            add("a", "{x}0", 5); // already sent
            add("a", "{x}new", 7);

            Piece next = copy.next(40);
            while (!next.isLast()) {
                load(next);
                next = copy.next(40);
            }
            load(next);
            assertThat(copy.next(40)).isEqualTo(new Piece(Bytes.EMPTY, true));
        }

        assertThat(count(target, "a", "{x}0")).isEqualTo(5);
        assertThat(count(target, "a", "{x}new")).isEqualTo(7);
        assertThat(count(target, "b", "{x}49")).isEqualTo(1_049);
        assertThat(count(target, "a", "elsewhere1")).isZero();

        assertThat(apply(source, source.removing(V))).isEqualTo(Bytes.EMPTY);
        assertThat(count(source, "a", "{x}new")).isZero();
        assertThat(count(source, "a", "elsewhere1")).isEqualTo(1);
    }

    @Test
    void resultsOfWritesArriveToo() {
        Remembered result = new Remembered(Bytes.utf8("write 1"), Bytes.utf8("answer"));

        apply(target, target.loading(Bytes.EMPTY, List.of(result)));

        assertThat(target.remembered()).containsExactly(result);
    }

    @Test
    void commandsAndQueriesNameTheirVShard() {
        Bytes request = new ServiceRequest("a", "{x}1", Counters.NUMBER.encode(1L)).encode();
        assertThat(source.vshardsOf(request)).containsExactly(V);
        assertThat(source.vshardsOfQuery(request)).containsExactly(V);
        assertThat(source.vshardsOfQuery(new ChangesQuery("a", "{x}2", 0).encode()))
                .containsExactly(V);
        assertThat(source.vshardsOfQuery(new ChangesQuery("a", null, 0).encode())).isEmpty();
        assertThat(source.vshardsOf(Bytes.utf8("?"))).isEmpty();
    }

    private void load(Piece piece) {
        apply(target, target.loading(piece.content(), List.of()));
    }

    private void add(String service, String key, long number) {
        apply(source, new ServiceRequest(service, key, Counters.NUMBER.encode(number)).encode());
    }

    private Bytes apply(ShardedStateMachine machine, Bytes command) {
        index++;
        return machine.apply(List.of(new Command(index, index, command))).getFirst();
    }

    private long count(ShardedStateMachine machine, String service, String key) {
        Bytes query = new ServiceRequest(service, key, Counters.NUMBER.encode(0L)).encode();
        Bytes answer = machine.query(query, new QueryContext(index, index, 0, Long.MAX_VALUE));
        return Counters.NUMBER.decode(
                ((ServiceAnswer.Value) ServiceAnswer.decode(answer)).encoded());
    }
}
