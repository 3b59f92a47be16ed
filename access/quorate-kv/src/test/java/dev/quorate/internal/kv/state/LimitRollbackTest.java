package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// When a limit of Quorate ends an entry, nothing of it remains.
class LimitRollbackTest {
    private static final String MEGABYTE = "redis.call('get', '@big')";

    /// Changes rows that are written, rows that are still in the batch, and new ones.
    private static final List<String> CHANGES =
            List.of(
                    "lpop @l",
                    "del @z",
                    "set @a new px 5",
                    "incr @n",
                    "incr @n",
                    "hset @h f new g new",
                    "sadd @s a",
                    "persist @e",
                    "rename @l @m",
                    "spublish @c lost");

    private final TestMachine test = new TestMachine();

    static Stream<Arguments> limits() {
        return Stream.of(
                script("return " + MEGABYTE + " .. ('x'):rep(50000)", "reply of 1050017 bytes"),
                script("while true do end", "too many steps"),
                script(
                        "local t = {" + MEGABYTE + "} for i = 2, 80 do t[i] = t[1] end return t",
                        "memory"),
                script("local t = {} for i = 1, 200 do t = {t} end return t", "nested too deeply"),
                script("return ('a'):rep(300):find(('a?'):rep(300))", "too complex"),
                script("local function f() ('x'):gsub('x', f) end f()", "stack overflow"),
                script("redis.call('rpush', 'elsewhere', 1)", "outside of the slot"),
                script("pcall(redis.call, 'mget', '@a', 'elsewhere')", "CROSSSLOT"),
                script(
                        "redis.pcall('set', '@a', " + MEGABYTE + " .. ('x'):rep(50000))",
                        "value exceeds"),
                script("redis.call('get', ('@'):rep(30000))", "key exceeds"),
                script("redis.call('hget', '@h', ('@'):rep(30000))", "field exceeds"),
                script("redis.call('publish', ('@'):rep(1000), 1)", "channel or pattern"),
                script(
                        "local v = " + MEGABYTE + " redis.call('xadd', '@x', '*', v, v)",
                        "entry exceeds"),
                script("redis.call('append', '@big', " + MEGABYTE + ")", "maximum allowed size"),
                script(
                        "for i = 1, 20 do redis.call('copy', '@big', '@' .. i) end",
                        "can write at most"),
                script(
                        "for i = 1, 1025 do redis.call('sadd', '@' .. i, 1) end",
                        "1024 collections"),
                transaction("get @big ; ".repeat(17) + "del @big", "or reply of"),
                transaction("get @big ; ".repeat(34) + "del @big", "reply exceeds"),
                transaction("mget" + " @big".repeat(34), "reply exceeds"),
                transaction("hmget @wide" + " f".repeat(34), "reply exceeds"),
                transaction("hrandfield @wide -100000 withvalues", "reply exceeds"),
                transaction("srandmember @s -9223372036854775808", "reply exceeds"),
                transaction("setbit @a 10000000 1", "bit offset"),
                transaction("bitfield @a set u8 10000000 1", "bit offset"),
                transaction("setrange @a 2000000 x", "maximum allowed size"),
                transaction("lua return redis.call('get', 'elsewhere')", "outside of the slot"));
    }

    private static Arguments script(String end, String error) {
        String calls = CHANGES.stream().map(TextLog::asLua).collect(Collectors.joining(" "));
        return Arguments.of(error, "lua " + calls + " " + end);
    }

    private static Arguments transaction(String end, String error) {
        return Arguments.of(error, "multi " + String.join(" ; ", CHANGES) + " ; " + end);
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("limits")
    @Tag("full")
    void anEntryThatExceedsALimitIsLikeAnEmptyOne(String error, String line) {
        // with an archive every entry is written at once; without, it shares its batch
        for (boolean isArchived : List.of(false, true)) {
            Effects failed = effects(line, isArchived);
            assertThat(ReplyCodec.decode(failed.reply()))
                    .isInstanceOfSatisfying(
                            Reply.AnyError.class,
                            failure -> assertThat(failure.text()).contains(error));
            assertThat(failed.others()).isEqualTo(effects("tick 0", isArchived).others());
        }
    }

    private record Effects(Bytes reply, List<Object> others) {}

    private static Effects effects(String line, boolean isArchived) {
        TestMachine on = new TestMachine();
        TextLog log = new TextLog();
        apply(
                on,
                log,
                "rpush @l a b",
                "zadd @z 1 a",
                "set @e v ex 100",
                "setrange @big 1000000 x",
                "lua redis.call('hset', '@wide', 'f', redis.call('get', '@big'))");
        if (isArchived) {
            on.machine.apply(List.of(log.next(TestMachine.RECORD)));
        }
        try (var move = on.machine.copy(KeySlot.vshardOfSlot(TextLog.SLOT))) {
            move.next(Integer.MAX_VALUE);
            List<Bytes> replies =
                    apply(
                            on,
                            log,
                            "multi set @a old ; hset @h f old ; spublish @c kept",
                            line,
                            "multi mget @a @n ; hgetall @h ; lrange @l 0 -1 ; zcard @z ; ttl @e ;"
                                    + " exists @s @m");
            List<Object> seen =
                    new ArrayList<>(
                            List.of(
                                    replies.getLast(),
                                    on.machine.tickAtMicros(),
                                    move.next(Integer.MAX_VALUE),
                                    on.read(new KvQuery.Size()),
                                    on.changes(new KvQuery.Events(0)),
                                    on.changes(new KvQuery.Messages(0)),
                                    on.changes(new KvQuery.Changes(Bytes.EMPTY, 0)),
                                    on.rows().hashCode()));
            if (isArchived) {
                var archived = on.recorded();
                assertThat(RowChange.list(archived.rows())).isNotEmpty();
                seen.add(archived);
            }
            return new Effects(replies.get(1), seen);
        }
    }

    private static List<Bytes> apply(TestMachine on, TextLog log, String... lines) {
        return on.machine.apply(
                Stream.of(lines).map(line -> log.next(line, ClusterVersion.V4)).toList());
    }

    private Reply run(String line) {
        return test.write(TextLog.write(line));
    }

    @Test
    void keysThatExpireAtTheEntryStayRemoved() {
        run("set @due v pxat 2000");
        test.at(2_000_000);

        assertThat(run("multi set @due new ; setbit @a 10000000 1"))
                .isInstanceOf(Reply.AnyError.class);

        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(0));
        assertThat(test.changes(new KvQuery.Events(1)))
                .extracting(event -> event.content().toUtf8())
                .containsExactly("expired");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lpush @a x",
                "setbit @b 4294967296 1",
                "setrange @b 536870912 x",
                "lua error('failed')",
                "lua redis.call('nosuchcommand')",
                "lua redis.call('lmpop', 0, '@l', 'left')",
                "lua pcall(error) return redis.error_reply('ERR not enough memory')"
            })
    void errorsThatRedisHasTooKeepTheWrites(String line) {
        List<Reply> replies =
                ((Reply.Sequence) run("multi incr @a ; " + line + " ; incr @a")).items();

        assertThat(replies.get(1)).isInstanceOf(Reply.AnyError.class);
        assertThat(run("get @a")).isEqualTo(Reply.list(Reply.text("2")));
    }

    private void fill(String command, String before, int count) {
        for (int first = 0; first < count; first += 10_000) {
            run(
                    command
                            + IntStream.range(first, first + 10_000)
                                    .mapToObj(i -> before + i)
                                    .collect(Collectors.joining()));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 100000", "4, 100001"})
    @Tag("full")
    void largeCountsAreHonouredFromVersionFour(int version, int taken) {
        test.inVersion(version);
        fill("sadd @s", " ", 110_000);
        fill("zadd @z", " 1 ", 110_000);

        assertThat(((Reply.Members) run("spop @s 100001")).items()).hasSize(taken);
        assertThat(((Reply.Scored) run("zpopmin @z 100001")).membersAndScores()).hasSize(2 * taken);
        Reply left = new Reply.Int(110_000 - taken);
        assertThat(run("multi scard @s ; zcard @z")).isEqualTo(Reply.list(left, left));
    }

    @Test
    @Tag("full")
    void aCountBeyondWhatAnEntryMayWriteTakesNothing() {
        fill("zadd @z", " 1 " + "m".repeat(60), 110_000);

        assertThat(run("zmpop 1 @z max count 105000")).isInstanceOf(Reply.AnyError.class);
        assertThat(run("multi zcard @z ; zcount @z 1 1"))
                .isEqualTo(Reply.list(new Reply.Int(110_000), new Reply.Int(110_000)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxlen ~ 0 limit 100001", "maxlen 9999"})
    @Tag("full")
    void trimmingRemovesAsManyAsAsked(String trimming) {
        for (int i = 0; i < 11; i++) {
            run("multi " + "xadd @x * a 1 ; ".repeat(10_000) + "xlen @x");
        }

        assertThat(run("xtrim @x " + trimming)).isEqualTo(new Reply.Int(100_001));
    }
}
