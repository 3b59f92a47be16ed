package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Counts the rows that commands on collections visit. `-Dcost.size=1000000` measures larger ones,
/// and small ones after so many removals, and prints the steps.
class CollectionCostTest {
    private static final int SIZE = Integer.getInteger("cost.size", 12_000);

    /// About 500 rows in a scan, or 100 by name.
    private static final long STEPS_MAX = 1_000;

    /// Commands whose cost must not follow the size of the collections `@h`, `@l`, `@s`, `@z`, `@w`
    /// (equal scores) and `@x`. `#` is the middle of them. `@few` and `@zfew` are small.
    private static final List<String> BOUNDED =
            commands(
                    """
                    hset @h new 1; hsetnx @h m#x 1; hmset @h m# 2; hget @h m#; hmget @h m# m1
                    hexists @h m#; hstrlen @h m#; hlen @h; hincrby @h m#y 1; hdel @h m#
                    hincrbyfloat @h m#z 1.5; hrandfield @h; hrandfield @h -3 withvalues; hscan @h 0
                    lrem @l 1 m0; lrem @l 1 m3; rpush @l last a; lrem @l -1 last; lpush @l a
                    lpushx @l a; rpushx @l a; linsert @l before m5 a; lpos @l m5; lpos @l a rank -1
                    lindex @l #; lset @l # a; lrange @l # #; llen @l; ltrim @l 2 -3; lpop @l
                    rpop @l 2; blpop @l 0; brpop @l 0; lmpop 1 @l left; blmpop 0 1 @l right
                    lmove @l @l left right; blmove @l @l right left 0; rpoplpush @l @l
                    brpoplpush @l @l 0; ltrim @l # #
                    sadd @s m#x; srem @s m#; scard @s; sismember @s m#; smismember @s m# m1
                    sinter @s @few; sinter @s @none; sintercard 2 @s @few; sinterstore @to @s @few
                    sdiff @few @s; sdiffstore @to @few @s; smove @s @few m7; sscan @s 0
                    srandmember @s; srandmember @s 3; srandmember @s -3; spop @s; spop @s 3
                    zrank @z m#; zrevrank @z m#; zcount @z 5 #; zcount @z -inf +inf; zcard @z
                    zrange @z # #; zrevrange @z # #; zrangebyscore @z 3 +inf limit # 3
                    zrevrangebyscore @z +inf 3 limit 400 3; zrange @z (# +inf byscore limit 0 3
                    zrangestore @to @z # #; zscore @z m#; zmscore @z m# m1; zscan @z 0
                    zlexcount @w [m2 (m8; zrangebylex @w [m# + limit 0 3; zcount @w 0 0
                    zrevrangebylex @w + - limit # 3; zrangebyscore @w (0 +inf
                    zremrangebylex @w [m# [m#; zadd @z # new; zincrby @z # m9; zrem @z m#
                    zremrangebyrank @z # #; zremrangebyscore @z 100 102; zrandmember @z 3
                    zinter 2 @z @zfew; zintercard 2 @z @zfew; zinterstore @to 2 @z @zfew
                    zdiff 2 @zfew @z; zdiffstore @to 2 @zfew @z; zpopmin @z; zpopmax @z 2
                    bzpopmin @z 0; bzpopmax @z 0; zmpop 1 @z min; bzmpop 0 1 @z max
                    xadd @x * f v; xlen @x; xrange @x # + count 3; xrevrange @x # - count 3
                    xread count 3 streams @x #; xreadgroup group g c count 3 streams @x >
                    xpending @x g; xpending @x g # + 3; xclaim @x g d 0 #-1; xack @x g #-1
                    xautoclaim @x g d 0 # count 3; xdel @x #-1; xtrim @x minid 4; xinfo stream @x
                    xgroup setid @x g -; xgroup destroy @x g; xsetid @x 99999999999999-0
                    rename @z @y; expire @y 100; del @y @h @s @w @x
                    """);

    /// Commands that return or store whole collections.
    private static final List<String> LINEAR =
            commands(
                    """
                    hgetall @h; hkeys @h; hvals @h; smembers @s; sunion @s @few
                    sunionstore @to @s @few; zunion 2 @z @zfew; zunionstore @to 2 @z @zfew
                    """);

    private long passedRows;

    private static List<String> commands(String text) {
        return Stream.of(text.strip().split("; |\n", -1)).toList();
    }

    @Test
    void everyCommandOnCollectionsIsMeasured() {
        Set<CommandGroup> groups =
                EnumSet.of(
                        CommandGroup.HASH,
                        CommandGroup.LIST,
                        CommandGroup.SET,
                        CommandGroup.SORTED_SET,
                        CommandGroup.STREAM);
        List<String> measured =
                Stream.concat(BOUNDED.stream(), LINEAR.stream())
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .toList();

        assertThat(
                        DataRequests.COMMANDS.stream()
                                .filter(spec -> groups.contains(spec.group()))
                                .map(CommandSpec::name))
                .isSubsetOf(measured);
    }

    private static void fill(CommandRunner runner, int size) {
        runner.fill("hset @h", size, i -> "m" + i + " 1");
        runner.fill("rpush @l", size, i -> "m" + i);
        runner.fill("sadd @s", size, i -> "m" + i);
        runner.fill("zadd @z", size, i -> i + " m" + i);
        runner.fill("zadd @w", size, i -> "0 m" + i);
        runner.steps("xgroup create @x g 0 mkstream");
        for (int i = 1; i <= size; i++) {
            runner.steps("xadd @x " + i + "-1 f v");
            if (i % 500 == 0) {
                runner.steps("xreadgroup group g c streams @x >");
            }
        }
        runner.steps("sadd @few m1 m2 other");
        runner.steps("zadd @zfew 1 m1 2 other");
    }

    /// Adds [#SIZE] elements to the collections and removes them, so that RocksDB keeps their rows.
    private static void addAndRemove(CommandRunner runner) {
        runner.fill("hset @h", SIZE, i -> "a" + i + " 1");
        runner.fill("lpush @l", SIZE, i -> "a" + i);
        runner.fill("sadd @s", SIZE, i -> "a" + i);
        runner.fill("zadd @z", SIZE, i -> "-1 a" + i);
        runner.test.machine.checkpoint().close();
        for (String removal : List.of("hdel @h", "srem @s", "zrem @z")) {
            runner.fill(removal, SIZE, i -> "a" + i);
        }
        for (int i = 0; i < SIZE; i += 1_000) {
            runner.steps("lpop @l 1000");
        }
        runner.test.machine.checkpoint().close();
        // the first scan of a range passes its removed rows
        commands("hkeys @h; smembers @s; lpos @l none; zrange @z 0 -1; zunion 1 @z")
                .forEach(runner::steps);
    }

    @Test
    @Tag("full")
    void commandsVisitFewRowsOfLargeCollections(@TempDir Path directory) {
        Map<String, String> table = new LinkedHashMap<>();
        for (int size : List.of(1_000, SIZE)) {
            try (Engine engine = RocksEngine.open(directory.resolve("of-" + size))) {
                CommandRunner runner = new CommandRunner(counting(engine));
                fill(runner, size);
                if (size == 1_000) {
                    addAndRemove(runner);
                }
                for (String line : size <= 50_000 ? LINEAR : List.<String>of()) {
                    assertThat(runner.steps(line)).as(line).isLessThan(50L * size);
                }
                for (String line : BOUNDED) {
                    passedRows = 0;
                    long steps = runner.steps(line.replace("#", "" + size / 2));
                    assertThat(passedRows).as("removed rows in %s", line).isLessThan(5_000);
                    table.merge(line, " " + steps, String::concat);
                    assertThat(steps).as("%s of %d", line, size).isLessThan(STEPS_MAX);
                }
            }
        }
        if (System.getProperty("cost.size") != null) {
            table.forEach((line, steps) ->
                    System.getLogger("costs").log(System.Logger.Level.INFO, line + ":" + steps));
        }
    }

    /// Each log entry begins without cached cursors.
    @ParameterizedTest
    @CsvSource({
        "hset @k, m# 1, hscan, hdel",
        "sadd @k, m#, sscan, srem",
        "zadd @k, # m#, zscan, zrem"
    })
    void aScanFindsItsCursorNearby(String filling, String element, String scan, String removal) {
        CommandRunner runner = new CommandRunner(new MemoryEngine());
        int size = Integer.getInteger("cost.size", 4_000);
        runner.fill(filling, size, i -> element.replace("#", "" + i));
        Set<String> seen = new HashSet<>();
        String cursor = "0";
        do {
            String line = scan + " @k " + cursor;
            assertThat(runner.steps(line)).as(line).isLessThan(2 * STEPS_MAX);
            List<Reply> page = ((Reply.Sequence) runner.run(line)).items();
            cursor = ((Reply.Bulk) page.getFirst()).value().toUtf8();
            List<String> names =
                    ((Reply.Sequence) page.getLast())
                            .items().stream()
                                    .map(item -> ((Reply.Bulk) item).value().toUtf8())
                                    .filter(item -> item.startsWith("m"))
                                    .toList();
            assertThat(names).noneMatch(seen::contains);
            seen.addAll(names);
            if (seen.size() % 300 == 0) {
                runner.steps(removal + " @k " + String.join(" ", names));
            }
        } while (!cursor.equals("0"));
        assertThat(seen).hasSize(size);
    }

    @ParameterizedTest
    @CsvSource({
        "sadd @k, m#, sinterstore @to @k @k",
        "rpush @k, m#, sort @k by nosort store @to",
    })
    @Tag("full")
    void oneCommandStoresManyElements(String filling, String element, String command) {
        CommandRunner runner = new CommandRunner(new MemoryEngine());
        runner.fill(filling, 101_000, i -> element.replace("#", "" + i));
        assertThat(runner.run(command)).isEqualTo(new Reply.Int(101_000));
    }

    @Test
    void writesIndexACollectionOfAnEarlierVersionInSmallSteps() {
        CommandRunner runner = new CommandRunner(new MemoryEngine());
        runner.test.inVersion(ClusterVersion.V3);
        runner.fill("zadd @z", 12_000, i -> i + " m" + i);
        runner.test.inVersion(ClusterVersion.LATEST);
        assertThat(runner.steps("zrank @z m11000")).isGreaterThan(20_000);

        for (int i = 0; i < 3; i++) {
            assertThat(runner.steps("zrem @z none")).isLessThan(12_000);
            assertThat(runner.run("zrank @z m11000")).isEqualTo(new Reply.Int(11_000));
        }

        assertThat(runner.steps("zrank @z m11900")).isLessThan(STEPS_MAX);
        runner.steps("copy @z @copy");
        assertThat(runner.steps("zrank @copy m11900")).isLessThan(STEPS_MAX);
    }

    @ParameterizedTest
    @CsvSource({
        "rpush @k, a, 120000, lrem @k 110000 a, llen @k",
        "rpush @k, a, 120000, lpop @k 110000, llen @k",
        "rpush @k, a, 215000, ltrim @k 110000 -1, llen @k",
        "sadd @k, m#, 120000, spop @k 110000, scard @k",
        "zadd @k, # m#, 120000, zremrangebyscore @k 1 110000, zcount @k -inf +inf",
        "zadd @k, # m#, 120000, zpopmin @k 110000, zcount @k -inf +inf",
    })
    @Tag("full")
    void oneCommandRemovesManyElements(
            String filling, String element, int size, String removal, String count) {
        CommandRunner runner = new CommandRunner(new MemoryEngine());
        runner.fill(filling, size, i -> element.replace("#", "" + i));

        runner.steps(removal);

        assertThat(runner.run(count)).isEqualTo(new Reply.Int(size - 110_000));
    }

    @Test
    @Tag("full")
    void removedRowsArePassedOnce(@TempDir Path directory) {
        try (Engine engine = RocksEngine.open(directory)) {
            CommandRunner runner = new CommandRunner(counting(engine));
            runner.fill("zadd @z", SIZE + 40, i -> i + " m" + i);
            runner.fill("sadd @s", SIZE + 40, i -> "m" + i);
            runner.fill("hset @h", SIZE + 40, i -> "m" + i + " 1");
            runner.fill("rpush @l", SIZE + 40, i -> "m" + i);
            for (String removal : List.of("zrem @z", "srem @s", "hdel @h")) {
                runner.fill(removal, SIZE, i -> "m" + i);
            }
            for (int i = 0; i < SIZE; i += 1_000) {
                runner.steps("lpop @l 1000");
            }
            churn(runner, 0, 1);
            assertThat(passedRows).as("in the first round").isGreaterThan(3L * SIZE);

            passedRows = 0;
            churn(runner, 1, 500);

            assertThat(passedRows / 500).as("in each later round").isLessThan(200);
        }
    }

    private static void churn(CommandRunner runner, int first, int rounds) {
        for (int i = first; i < first + rounds; i++) {
            runner.test.machine.checkpoint().close(); // passes the removals on to RocksDB
            for (String line :
                    commands(
                            """
                            zadd @z # n#; zpopmin @z; sadd @s n#; spop @s; hgetall @h
                            lpos @l none; hset @new f v; del @new\
                            """)) {
                runner.steps(line.replace("#", "" + (2L * SIZE + i)));
            }
        }
    }

    /// Adds the removed rows that the scans of an engine step over to [#passedRows].
    private Engine counting(Engine engine) {
        return (Engine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Engine.class},
                        (_, method, arguments) -> {
                            if (method.getName().startsWith("scan")) {
                                arguments[2] = counting((Engine.Visitor) arguments[2]);
                            }
                            return method.invoke(engine, arguments);
                        });
    }

    private Engine.Visitor counting(Engine.Visitor visitor) {
        return new Engine.Visitor() {
            @Override
            public boolean row(Bytes key, Bytes value) {
                return visitor.row(key, value);
            }

            @Override
            public void passed(long removedRows) {
                passedRows += removedRows;
                visitor.passed(removedRows);
            }
        };
    }
}
