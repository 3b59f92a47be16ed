package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.lang.reflect.Proxy;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Long strings in pages: their cost, and that no reply shows them.
class PagedStringsTest {
    private static final int PAGE = StringPages.PAGE_BYTES;
    private static final int LONG = StringPages.UNPAGED_BYTES_MAX + 1;

    private final CommandRunner runner = new CommandRunner(new MemoryEngine());

    /// What an engine was asked for.
    private static final class Traffic {
        private long rows;
        private long bytes;

        void add(@Nullable Bytes value) {
            rows++;
            bytes += value == null ? 0 : value.length();
        }

        Engine counting(Engine engine) {
            return (Engine)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Engine.class},
                            (_, method, arguments) -> {
                                if (method.getName().startsWith("scan")) {
                                    Engine.Visitor visitor = (Engine.Visitor) arguments[2];
                                    arguments[2] =
                                            (Engine.Visitor)
                                                    (row, value) -> {
                                                        add(value);
                                                        return visitor.row(row, value);
                                                    };
                                } else if (method.getName().equals("write")) {
                                    ((WriteSet) arguments[0])
                                            .rows()
                                            .values()
                                            .forEach(value -> add(value.orElse(null)));
                                }
                                Object result = method.invoke(engine, arguments);
                                if (method.getName().equals("get")) {
                                    add((Bytes) result);
                                }
                                return result;
                            });
        }
    }

    private static KvWrite set(int length) {
        return new KvWrite.SetMany(
                List.of(Bytes.utf8("{t}k"), Bytes.utf8("x".repeat(length))),
                KvWrite.Condition.ALWAYS);
    }

    private static KvWrite.Step step(String line) throws RefusedException {
        List<Bytes> words =
                Stream.of(line.replace("@", "{t}").split(" ", -1)).map(Bytes::utf8).toList();
        return new DataRequests(Limits.VALUE_BYTES_MAX)
                .step(Objects.requireNonNull(DataRequests.find(words.getFirst())), words);
    }

    /// The rows and bytes that a command reads and writes, without a cache.
    private static List<Long> traffic(int length, String line) throws RefusedException {
        Traffic traffic = new Traffic();
        Keyspace keys =
                new Keyspace(
                        traffic.counting(new MemoryEngine()),
                        new Rows(new GroupId(1), 0),
                        new KeyChanges());
        new Writes(keys).apply(set(length), 1);
        keys.write();
        traffic.rows = 0;
        traffic.bytes = 0;

        keys.beginEntry(2);
        assertThat(StepExecutor.execute(keys, step(line), 2, /* isLarge= */ false, ReplyLimit.NONE))
                .isNotInstanceOf(Reply.AnyError.class);
        keys.write();
        return List.of(traffic.rows, traffic.bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "setbit @k 500000 1",
                "setbit @k 130000000 1",
                "getbit @k 500000",
                "bitfield @k incrby i64 65530 1 get u8 65530",
                "bitfield_ro @k get i64 65530",
                "setrange @k 8190 across",
                "getrange @k 8190 8200",
                "getrange @k -5 -1",
                "append @k more",
                "strlen @k",
                "bitcount @k 100 9000",
                "bitpos @k 1 9000 9010",
                "bitpos @k 0",
                "expire @k 100",
                "rename @k @other",
                "del @k"
            })
    void rowsAndBytesDoNotDependOnTheLength(String line) throws RefusedException {
        List<Long> small = traffic(10 * PAGE + 100, line);

        assertThat(traffic(300 * PAGE + 100, line)).isEqualTo(small);
        assertThat(small.getFirst()).isLessThan(10);
        assertThat(small.getLast()).isLessThan(5L * PAGE);
    }

    private long elementRows() {
        runner.sweep();
        return runner.test.rows().keySet().stream()
                .filter(row -> Rows.isElementRow(Bytes.wrap(HexFormat.of().parseHex(row))))
                .count();
    }

    @Test
    void pagesOfZerosHaveNoRows() {
        runner.steps("setbit @k 8000000 1");
        assertThat(elementRows()).isOne();
        runner.steps("setbit @k 8000000 0");
        assertThat(elementRows()).isZero();
        assertThat(runner.run("strlen @k")).isEqualTo(new Reply.Int(1_000_001));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "del @k",
                "set @k short",
                "getdel @k",
                "pexpireat @k 1",
                "rename @short @k",
                "bitop not @k @short",
                "sunionstore @k @none",
                "clear"
            })
    void pagesEndWithTheirString(String line) {
        runner.steps("set @short x");
        runner.test.write(set(LONG));
        assertThat(elementRows()).isEqualTo(9);
        runner.steps(line);
        assertThat(elementRows()).isZero();
    }

    @Test
    void aShorterValueLeavesNoBytesOfTheOldOne() {
        runner.test.write(set(LONG + 3 * PAGE));
        runner.steps("set @k " + "y".repeat(LONG));
        runner.steps("setrange @k 200000 z");

        assertThat(runner.run("bitcount @k " + LONG + " 199999")).isEqualTo(new Reply.Int(0));
    }

    @Test
    void aStringOfAnEarlierVersionIsPagedByItsNextChange() {
        runner.test.inVersion(ClusterVersion.V4);
        runner.test.write(set(LONG));
        runner.steps("append @k y");
        assertThat(elementRows()).isZero();

        runner.test.inVersion(ClusterVersion.V5);
        runner.steps("append @k z");
        assertThat(elementRows()).isEqualTo(9);

        // a node may not have seen the upgrade yet
        runner.test.inVersion(ClusterVersion.V4);
        runner.steps("append @k !");
        assertThat(runner.texts("get @k")).containsExactly("x".repeat(LONG) + "yz!");
    }

    @Test
    void stringsAreSetTogetherOrNotAtAllWhenStampsRunOut() {
        String value = "x".repeat(LONG);
        runner.run(
                "batch lua for i = 1, 1023 do redis.call('sadd', '@s' .. i, 1) end ; mset @a "
                        + value
                        + " @b "
                        + value);

        assertThat(runner.run("exists @s1 @a @b")).isEqualTo(new Reply.Int(1));
    }

    /// Entries of version 4 keep every string in one row.
    @Test
    void repliesAreThoseOfStringsInOneRow() {
        CommandRunner unpaged = new CommandRunner(new MemoryEngine());
        unpaged.test.inVersion(ClusterVersion.V4);
        List<String> forms =
                List.of(
                        """
                        set K V get; set K L get; set K L keepttl; getset K L; mset K L K V; set K V ifeq L
                        set K L ifne L get; delex K ifeq L; getdel K; getex K persist; get K; mget K K; dump K
                        append K V; append K L; setrange K P V; setrange K P L; getrange K P P; getrange K -9 -1
                        setbit K B 1; setbit K B 0; getbit K B; strlen K; bitcount K; bitcount K B B bit
                        bitpos K 1 P; bitpos K 0 B B bit; bitpos K 1 B B bit; bitop xor K K K; bitop not K K
                        bitfield K incrby i64 B 77777777777 get u9 B set u3 B 5 get i64 B; bitfield_ro K get i64 B
                        incr K; incrbyfloat K 1; pfcount K; llen K; type K; object encoding K; copy K @copy replace
                        rename K K; get @copy; rename @copy K\
                        """
                                .split("; |\n", -1));
        Random random = new Random(1);
        for (int i = 0; i < 1_500; i++) {
            String form = forms.get(random.nextInt(forms.size()));
            String line =
                    Stream.of(form.split(" ", -1))
                            .map(word -> filled(word, random))
                            .collect(Collectors.joining(" "));
            assertThat(runner.run(line)).as("command %d, %s", i, form).isEqualTo(unpaged.run(line));
        }
    }

    /// Positions and lengths are near the ends of pages.
    private static String filled(String word, Random random) {
        int position = PAGE * random.nextInt(12) + random.nextInt(7) - 3;
        return switch (word) {
            case "K" -> "@" + random.nextInt(3);
            case "V" -> "v" + random.nextInt(1_000);
            case "L" ->
                    "l".repeat(PAGE)
                            + "\0".repeat((6 + random.nextInt(4)) * PAGE - 1)
                            + "end".substring(random.nextInt(4));
            case "P" -> Integer.toString(Math.abs(position));
            case "B" -> Integer.toString(Math.abs(8 * position + random.nextInt(8)));
            default -> word;
        };
    }
}
