package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/// An ordinary Redis library uses the entities of a node.
class EntityClientsTest {
    private static final Entity<Long> PURSE =
            Entity.of("purse", 0L)
                    .onWrite(
                            Fill.class,
                            (purse, fill) -> {
                                if (Math.addExact(purse.get(), fill.coins()) < 0) {
                                    throw new Refusal(
                                            new Lacks(-purse.get() - fill.coins(), "two\nlines"));
                                }
                                return purse.set(purse.get() + fill.coins());
                            })
                    .onRead(Coins.class, (purse, _) -> purse.get());

    record Fill(long coins) implements Write<Long> {}

    record Coins() implements Read<Long> {}

    record Lacks(long coins, String note) {}

    private static String call(Jedis client, String line) {
        List<String> words = List.of(line.split(" ", -1));
        try {
            return text(
                    client.sendCommand(
                            () -> words.getFirst().getBytes(UTF_8),
                            words.stream().skip(1).toArray(String[]::new)));
        } catch (JedisDataException error) {
            return "-" + error.getMessage();
        }
    }

    private static String text(Object reply) {
        return switch (reply) {
            case byte[] bytes -> new String(bytes, UTF_8);
            case List<?> items -> items.stream().map(EntityClientsTest::text).toList().toString();
            default -> reply.toString();
        };
    }

    @Test
    void messagesBatchesAndWatchesWork(@TempDir Path directory) throws IOException {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(PURSE));
                KvServer listener =
                        KvServer.start(node.internal(), ListenerOptions.at("127.0.0.1", 0));
                Jedis client = new Jedis("127.0.0.1", listener.address().getPort(), 20_000)) {
            String position =
                    call(client, "Q.READ purse a Coins {} WITHPOSITION")
                            .replaceAll("\\[0, (.*)]", "$1");

            assertThat(call(client, "Q.WRITE purse a Fill {\"coins\":5} ONCE k")).isEqualTo("5");
            assertThat(call(client, "Q.WRITE purse a Fill {\"coins\":5} ONCE k")).isEqualTo("5");
            assertThat(call(client, "Q.CHANGES purse a " + position))
                    .matches("\\[\\d+-\\d+, \\[\\[write, \\d+, Fill, \\{\"coins\":5}, 5]]]");
            assertThat(call(client, "Q.WRITE purse a Fill {\"coins\":-7}"))
                    .isEqualTo("-REFUSED Lacks {\"coins\":2,\"note\":\"two\\nlines\"}");
            assertThat(call(client, "Q.WRITE purse a Fill {\"coins\":" + Long.MAX_VALUE + "}"))
                    .startsWith("-FAILED HANDLER_FAILED ");
            assertThat(
                            call(
                                    client,
                                    "Q.BATCH 3 WRITE purse a Fill {\"coins\":-2} WRITE purse b Fill"
                                            + " {\"coins\":2} READ purse a Coins {}"))
                    .isEqualTo("[3, 2, 3]");
            assertThat(
                            call(
                                    client,
                                    "Q.BATCH 2 WRITE purse b Fill {\"coins\":9} WRITE purse a Fill"
                                            + " {\"coins\":-9}"))
                    .startsWith("-REFUSED Lacks {\"coins\":6,");
            assertThat(call(client, "Q.READ purse b Fill {\"coins\":1}"))
                    .startsWith("-INVALID UNKNOWN_MESSAGE ");
            assertThat(call(client, "Q.BATCH 1 READ purse b Fill {\"coins\":1}"))
                    .startsWith("-INVALID UNKNOWN_MESSAGE ");
            assertThat(call(client, "Q.WRITE bag b Fill {}")).startsWith("-INVALID UNKNOWN_TYPE ");
            for (String json :
                    List.of(
                            "{\"coins\":1,\"more\":1}",
                            "{\"coins\":1,\"coins\":1}",
                            "{\"coins\":1}1",
                            "{",
                            "null")) {
                assertThat(call(client, "Q.WRITE purse b Fill " + json))
                        .as(json)
                        .startsWith("-INVALID MALFORMED ");
            }
            assertThat(call(client, "Q.READ purse b Coins {}")).isEqualTo("2");
        }
    }
}
