package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.message.Write;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardSet;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class BesideRedisTest {
    record Hit() implements Write<Long> {}

    private static final Entity<Long> HITS =
            Entity.of("hits", 0L).onWrite(Hit.class, (one, _) -> one.set(one.get() + 1));

    /// Rule K7: otherwise `FLUSHALL` would delete entities.
    @Test
    void redisNeitherNamesListsCountsNorFlushesEntities() {
        try (KvStateMachines redis = KvStateMachines.memory();
                EntityMachine both =
                        Entities.of(HITS).beside(redis).inMemory().open(new GroupId(1))) {
            Bytes hit = EntityRequest.Call.of(HITS.type(), "k", new Hit(), null).encode();
            Function<KvQuery, Bytes> ask =
                    query ->
                            both.query(
                                    QueryCodec.encode(query),
                                    new StateMachine.QueryContext(1, 1, 1, Long.MAX_VALUE));
            both.apply(List.of(new StateMachine.Command(1, 1, hit)));
            for (KvQuery count :
                    List.of(new KvQuery.Size(), new KvQuery.Exists(List.of(Bytes.utf8("k"))))) {
                assertThat(ReplyCodec.decode(ask.apply(count))).isEqualTo(new Reply.Int(0));
            }
            for (KvQuery feed :
                    List.of(new KvQuery.Changes(Bytes.EMPTY, 0), new KvQuery.Events(0))) {
                assertThatThrownBy(() -> ask.apply(feed)).isInstanceOf(NotYet.class);
            }
            both.apply(
                    List.of(
                            new StateMachine.Command(
                                    2,
                                    2,
                                    WriteCodec.encode(
                                            new KvWrite.Clear(VShardSet.ALL, Bytes.EMPTY, 100)))));
            assertThat(both.inspect("hits", "k", 2).get()).isEqualTo(1L);
        }
        assertThatThrownBy(() -> Entities.of(HITS).beside(Services.of()))
                .hasMessageContaining("ServiceAdapter");
    }
}
