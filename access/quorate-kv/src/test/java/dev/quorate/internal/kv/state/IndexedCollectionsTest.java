package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.types.ClusterVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Results of commands on collections that are large enough to have an index.
class IndexedCollectionsTest {
    private static final Pattern PLACE = Pattern.compile("[#%?^]");

    /// `#` is a random number, `%` a small one, `?` a bound of scores, and `^` one of names.
    private static final List<String> COMMANDS =
            List.of(
                    """
                    zadd @z # m# # m#; zadd @z % m# inf m# -inf m#; zincrby @z -# m#; zrem @z m# m#
                    zpopmin @z %; zpopmax @z #; zremrangebyrank @z # #; zremrangebyscore @z ? ?
                    zrank @z m#; zrevrank @z m#; zcount @z ? ?; zrange @z # -#; zrevrange @z # #
                    zrangebyscore @z ? ? limit # %; zrevrangebyscore @z ? ? withscores limit # %
                    zrangebyscore @z ? ? limit -% %; zlexcount @z ^ ^; zadd @w 7 m#; zrank @w m#
                    zlexcount @w ^ ^; zrangebylex @w ^ ^ limit # %; zrevrangebylex @w ^ ^ limit # 2
                    zremrangebylex @w ^ ^; zrevrangebylex @w ^ ^; zcount @w (7 inf
                    multi copy @z @c replace ; rename @c @z; zrangestore @c @z % #; zrank @c m#
                    sadd @s m# m#; srem @s m# m#; smove @s @t m#; sinter @s @t; sinter @t @s @none
                    hset @h m# 1; hsetnx @h m# 1; hdel @h m# m#; hincrby @h m# 1
                    hincrbyfloat @h m# 1; rpush @l % % % % % % % % %; lpush @l % % % % % %
                    lrem @l % %; lrem @l -% %; lrem @l 0 %; lrange @l 0 -1; lrange @l 0 -1\
                    """
                            .split("(?<! ); |\n", -1));

    private final CommandRunner runner = new CommandRunner(new MemoryEngine());

    /// The model has only entries of version 3, which read collections row by row.
    @ParameterizedTest
    @ValueSource(ints = {60, 250, 900, 7_000})
    @Tag("full")
    void entriesOfMixedVersionsHaveTheResultsOfPlainScans(int size) {
        CommandRunner model = new CommandRunner(new MemoryEngine());
        model.test.inVersion(ClusterVersion.V3);
        SplittableRandom random = new SplittableRandom(size);
        for (int round = 0; round < (size > 1_000 ? 500 : 1_500); round++) {
            boolean isOld = round == 0 || random.nextInt(4) == 0;
            runner.test.inVersion(isOld ? ClusterVersion.V3 : ClusterVersion.LATEST);
            List<String> lines =
                    round % 100 == 0
                            ? bulk(random, size, round % 300 != 200)
                            : List.of(COMMANDS.get(random.nextInt(COMMANDS.size())));
            for (String form : lines) {
                String line = PLACE.matcher(form).replaceAll(at -> value(at.group(), random, size));
                assertThat(runner.run(line))
                        .as("round %d: %.80s", round, line)
                        .isEqualTo(model.run(line));
            }
            if (round % 100 == 99) {
                drawAll(model, size);
            }
        }
        runner.run("del @z @w @c @s @t @h @l");
        runner.sweep();
        assertThat(runner.test.rows()).hasSameSizeAs(emptyRows());
    }

    private static Set<String> emptyRows() {
        TestMachine empty = new TestMachine();
        empty.tick();
        return empty.rows().keySet();
    }

    private static List<String> bulk(SplittableRandom random, int size, boolean adds) {
        int count = adds ? size / 2 + random.nextInt(size) : 2 * size;
        return adds
                ? List.of(
                        "zadd @z" + " # m#".repeat(count),
                        "zadd @w" + " 7 m#".repeat(count),
                        "sadd @s" + " m#".repeat(count),
                        "hset @h" + " m# 1".repeat(count))
                : Stream.of("zrem @z", "srem @s", "hdel @h")
                        .map(command -> command + " m#".repeat(count))
                        .toList();
    }

    private static String value(String place, SplittableRandom random, int size) {
        int number = random.nextInt(size);
        return switch (place) {
            case "#" -> "" + number;
            case "%" -> "" + random.nextInt(5);
            case "?" ->
                    List.of("" + number, "(" + number, "(3", "-inf", "inf", "(inf", "(-inf", "0")
                            .get(random.nextInt(8));
            default ->
                    List.of("[m" + number, "(m" + number, "[m" + number, "(m" + number, "-", "+")
                            .get(random.nextInt(6));
        };
    }

    /// Drawing every element depends on every count in the index.
    private void drawAll(CommandRunner model, int size) {
        runner.test.inVersion(ClusterVersion.LATEST);
        assertThat(sorted("srandmember @s " + size)).isEqualTo(model.texts("smembers @s"));
        assertThat(sorted("hrandfield @h " + size)).isEqualTo(model.texts("hkeys @h"));
        assertThat(sorted("zrandmember @z " + size))
                .isEqualTo(model.texts("zrange @z 0 -1").stream().sorted().toList());
        List<String> popped = runner.texts("spop @s 20");
        assertThat(model.run("srem @s none " + String.join(" ", popped)))
                .isEqualTo(new Reply.Int(popped.size()));
    }

    private List<String> sorted(String line) {
        return runner.texts(line).stream().sorted().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"srandmember @s", "spop @s", "hrandfield @h", "zrandmember @z"})
    void drawsAreUniformAlsoWithinOneScript(String command) {
        runner.fill("sadd @s", 3_000, i -> "" + i);
        runner.fill("hset @h", 3_000, i -> i + " v");
        runner.fill("zadd @z", 3_000, i -> i * i + " " + i);

        List<String> drawn =
                runner.texts(
                        "lua local t = {} for i = 1, 600 do t[i] = "
                                + TextLog.asLua(command)
                                + " end return t");

        int[] counts = new int[6];
        drawn.forEach(name -> counts[Integer.parseInt(name) / 500]++);
        for (int count : counts) {
            assertThat(count).isBetween(60, 140);
        }
        assertThat(new HashSet<>(drawn)).hasSizeGreaterThan(500);
    }

    @Test
    void queriesAtTheSameTimeDrawDifferentMembers() {
        runner.fill("sadd @s", 200, i -> "" + i);
        Step.Ask draw = (Step.Ask) TextLog.step("srandmember @s");

        assertThat(Stream.generate(() -> runner.test.read(draw.query())).limit(20).distinct())
                .hasSizeGreaterThan(10);
    }

    @Test
    void membersWithALongCommonStartKeepIndexRowsSmall() {
        String start = "x".repeat(2_000);
        runner.fill("zadd @z", 400, i -> "0 " + start + (1_000 + i));

        assertThat(runner.run("zrank @z " + start + 1_300)).isEqualTo(new Reply.Int(300));
        assertThat(runner.test.rows().values()).allMatch(value -> value.length() < 2_000);
    }

    @Test
    void aLimitRollsTheIndexBack() {
        runner.fill("zadd @z", 300, i -> i + " m" + i);

        String script =
                Stream.of("zpopmin @z 100", "zrange @z 0 0", "zrandmember @z -99999999999")
                        .map(TextLog::asLua)
                        .collect(Collectors.joining(" "));

        runner.run("batch lua " + script + " ; zpopmin @z");

        assertThat(runner.run("zrank @z m250")).isEqualTo(new Reply.Int(249));
        assertThat(runner.texts("zrange @z 0 0")).containsExactly("m1");
    }

    @Test
    void aCollectionThatShrinksLosesItsIndex() {
        runner.fill("sadd @s", 300, i -> "m" + i);
        runner.fill("sadd @t", 300, i -> "m" + i);

        runner.run("spop @s 290");
        runner.run("del @s @t");
        runner.sweep();

        assertThat(runner.test.rows()).hasSameSizeAs(emptyRows());
    }

    @Test
    void aGroupCanBeSetToEitherEndOfItsStream() {
        runner.run("xadd @x 1-1 f v");
        runner.run("xgroup create @x g $");

        assertThat(runner.run("xgroup setid @x g +")).isEqualTo(Reply.OK);
        assertThat(runner.run("xreadgroup group g c streams @x >"))
                .isEqualTo(new Reply.NoSequence());
        assertThat(runner.run("xgroup setid @x g -")).isEqualTo(Reply.OK);
        assertThat(runner.run("xreadgroup group g c streams @x >")).isInstanceOf(Reply.Keyed.class);
        runner.test.inVersion(ClusterVersion.V3);
        assertThat(runner.run("xgroup setid @x g -")).isInstanceOf(Reply.Failure.class);
    }

    @Test
    void zscanReturnsScoresAsStrings() {
        runner.run("zadd @z 1.5 a");

        assertThat(runner.run("zscan @z 0"))
                .isEqualTo(
                        Reply.list(
                                Reply.text("0"), Reply.list(Reply.text("a"), Reply.text("1.5"))));
    }
}
