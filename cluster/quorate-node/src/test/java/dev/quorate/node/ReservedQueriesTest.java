package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.types.Prefixes;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application's query is never taken for one of Quorate's own.
class ReservedQueriesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    @TempDir Path directory;

    /// A machine that echoes its queries.
    private static StateMachine echo(GroupId group) {
        StateMachine machine = Services.of(Stock.SERVICE).open(group);
        return (StateMachine)
                Proxy.newProxyInstance(
                        ReservedQueriesTest.class.getClassLoader(),
                        new Class<?>[] {TransactionalStateMachine.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "query" -> arguments[0];
                                    case "slotsOfQuery" -> SlotSet.NONE;
                                    case "vshardsOfQuery" -> List.of();
                                    default -> method.invoke(machine, arguments);
                                });
    }

    @Test
    void everyReservedPrefixIsRefusedWithItsCause() {
        try (Quorate node = Quorate.startSingle(directory, ReservedQueriesTest::echo)) {
            byte[] key = {'k'};
            assertThat(Prefixes.OfQuery.values()).hasSize(5);
            for (Prefixes.OfQuery prefix : Prefixes.OfQuery.values()) {
                for (Bytes query :
                        List.of(prefix.writer().finish(), prefix.writer().u8(0).i64(1).finish())) {
                    List<Outcome> outcomes =
                            List.of(
                                    node.shards()
                                            .ask(
                                                    new VShardId(0),
                                                    query,
                                                    ReadLevel.LINEARIZABLE,
                                                    LIMIT,
                                                    Reach.FORWARD)
                                            .join(),
                                    node.group(new GroupId(1))
                                            .ask(query, ReadLevel.LOCAL, LIMIT, Reach.HERE)
                                            .join(),
                                    catchThrowableOfType(
                                                    RejectedException.class,
                                                    () ->
                                                            node.transact(
                                                                    List.of("k"),
                                                                    body ->
                                                                            body.query(
                                                                                    key,
                                                                                    query
                                                                                            .toByteArray())))
                                            .outcome());

                    assertThat(outcomes)
                            .map(Outcome.Rejected.class::cast)
                            .allSatisfy(refusal -> {
                                assertThat(refusal.code()).isEqualTo(Outcome.Code.INVALID);
                                assertThat(refusal.sentence()).contains(prefix + " are reserved");
                            });
                }
            }
            byte[] similar =
                    new BytesWriter().u8(0xFD).text("dev.quorate.view/2").finish().toByteArray();
            assertThat(node.shards().read(key, similar, ReadLevel.LINEARIZABLE).join())
                    .isEqualTo(similar);
        }
    }
}
