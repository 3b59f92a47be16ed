package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every command has an answer for any arguments, and replicas stay equal: an exception would halt
/// the group on all replicas, also after a restart.
@Tag("full")
class RandomCommandsTest {
    private static final int VALUE_BYTES_MAX = 1 << 16;
    private static final int SLOT = KeySlot.of(Bytes.utf8("{t}").toByteArray());

    private static final String[] KEYS = {"{t}a", "{t}b", "{t}c", "{t}d", "{t}e"};

    private static final String[] ARGUMENTS = {
        "",
        " ",
        "0",
        "1",
        "2",
        "3",
        "-1",
        "-2",
        "10",
        "1.5",
        "-0",
        "-0.0",
        ".5",
        "5.",
        ".",
        "-",
        "+",
        "(",
        "[",
        "[a",
        "(b",
        "(1",
        "e",
        "1e",
        "1e5",
        "1e308",
        "-1e308",
        "1e309",
        "1e-400",
        "1e-99999999999",
        "0e99999999999",
        "1e99999999999",
        "inf",
        "-inf",
        "nan",
        "0x10",
        "9223372036854775807",
        "-9223372036854775808",
        "9223372036854775808",
        "4294967296",
        "2147483647",
        "-2147483648",
        "524287",
        "9007199254740993",
        "a",
        "b",
        "c",
        "*",
        "\u00e9",
        "nx",
        "xx",
        "gt",
        "lt",
        "ch",
        "incr",
        "get",
        "ex",
        "px",
        "exat",
        "pxat",
        "keepttl",
        "ifeq",
        "left",
        "right",
        "before",
        "after",
        "min",
        "max",
        "count",
        "match",
        "limit",
        "rev",
        "byscore",
        "bylex",
        "withscores",
        "withscore",
        "withvalues",
        "rank",
        "maxlen",
        "replace",
        "db",
        "bit",
        "byte",
        "and",
        "or",
        "xor",
        "not",
        "encoding",
        "novalues",
        "persist"
    };

    private static final String[] STREAM_ARGUMENTS = {
        "*",
        "5-*",
        "5-1",
        "0",
        "0-0",
        "1000",
        "18446744073709551615-18446744073709551615",
        "18446744073709551616",
        "$",
        ">",
        "-",
        "+",
        "(5-1",
        "(0-0",
        "a",
        "1",
        "2",
        "maxlen",
        "minid",
        "~",
        "=",
        "limit",
        "nomkstream",
        "mkstream",
        "entriesread",
        "entriesadded",
        "maxdeletedid",
        "idle",
        "time",
        "retrycount",
        "force",
        "justid",
        "lastid",
        "count",
        "full",
    };

    private static final String[] SUBCOMMANDS = {
        "create",
        "createconsumer",
        "delconsumer",
        "destroy",
        "setid",
        "stream",
        "groups",
        "consumers",
        "x",
    };

    private static final String SCRIPT =
            "local r = redis.pcall(unpack(ARGV))"
                    + " if type(r) == 'table' and type(r[2]) == 'table' and r[2][1] then"
                    + " redis.pcall('hdel', KEYS[1], r[2][1])"
                    + " redis.pcall('srem', KEYS[1], r[2][1]) end return r";

    private static Bytes any(Random random, String... from) {
        return Bytes.utf8(from[random.nextInt(from.length)]);
    }

    private static List<Bytes> request(Random random, CommandSpec spec) {
        int least = Math.abs(spec.arity());
        int size = spec.arity() >= 0 ? least : least + random.nextInt(5);
        List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(spec.name())));
        while (words.size() < size) {
            words.add(random.nextInt(8) == 0 ? any(random, KEYS) : any(random, ARGUMENTS));
        }
        KeySpec.Range keys = spec.keySpec().fixed();
        int last = keys.last() < 0 ? size + keys.last() : keys.last();
        for (int i = keys.first(); i > 0 && i <= last; i += keys.step()) {
            words.set(i, any(random, KEYS));
        }
        if (spec.group() == CommandGroup.STREAM) {
            useStreams(random, spec, words);
        } else if (spec.keySpec() instanceof KeySpec.Counted(int position, _)) {
            words.set(position, Bytes.utf8("1"));
            words.set(position + 1, any(random, KEYS));
        }
        return words;
    }

    /// Streams have long lists of arguments, which are rarely right by chance.
    private static void useStreams(Random random, CommandSpec spec, List<Bytes> words) {
        for (int i = 1; i < words.size(); i++) {
            if (!words.get(i).toUtf8().startsWith("{t}") && random.nextInt(4) > 0) {
                words.set(i, any(random, STREAM_ARGUMENTS));
            }
        }
        if (spec.name().equals("xgroup") || spec.name().equals("xinfo")) {
            words.set(1, any(random, SUBCOMMANDS));
        }
        if (spec.keySpec() instanceof KeySpec.AfterStreams(boolean hasGroup)) {
            String line = hasGroup ? "group a " + random.nextInt(3) + " streams" : "streams";
            words.subList(1, words.size()).clear();
            Stream.of(line.split(" ", -1)).map(Bytes::utf8).forEach(words::add);
            words.addAll(List.of(any(random, KEYS), any(random, KEYS)));
            words.addAll(List.of(any(random, STREAM_ARGUMENTS), any(random, ">", "0", "5-1")));
        }
    }

    private static KvWrite script(List<Bytes> request) {
        return new KvWrite.RunScript(
                new ScriptCall(
                        SLOT,
                        Bytes.utf8(SCRIPT),
                        List.of(request.get(1)),
                        request,
                        VALUE_BYTES_MAX,
                        Bytes.EMPTY));
    }

    @ParameterizedTest
    @CsvSource({
        "incrbyfloat {t}a 1e-99999999999, 0",
        "hincrbyfloat {t}h f 0e99999999999, 0",
        "bitcount {t}b 9223372036854775807 -1, 0",
    })
    void numbersFarOutOfRangeHaveAnAnswer(String request, String answer) {
        List<Bytes> words = Stream.of(request.split(" ", -1)).map(Bytes::utf8).toList();
        Reply reply =
                new TestMachine()
                        .write(new KvWrite.Call(new DataCall(SLOT, words, VALUE_BYTES_MAX)));
        assertThat(reply).isIn(Reply.text(answer), new Reply.Int(Long.parseLong(answer)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyCommandHasAnAnswerThatIsEqualOnAllReplicas(int seed) {
        Random random = new Random(seed);
        DataRequests requests = new DataRequests(VALUE_BYTES_MAX);
        TestMachine leader = new TestMachine();
        TestMachine follower = new TestMachine();
        for (int i = 0; i < 20_000; i++) {
            CommandSpec spec =
                    DataRequests.COMMANDS.get(random.nextInt(DataRequests.COMMANDS.size()));
            List<Bytes> request = request(random, spec);
            boolean isScript = random.nextInt(20) == 0;
            KvWrite.Step step;
            try {
                step = requests.step(spec, request);
            } catch (RefusedException _) {
                continue;
            }
            if (step instanceof KvWrite.Step.Ask(KvQuery query) && !isScript) {
                // only one replica answers clients
                leader.read(query);
            }
            KvWrite write =
                    isScript ? script(request) : new KvWrite.Transaction(List.of(), List.of(step));
            Reply answer = leader.write(write);
            assertThat(follower.write(write)).as("%s", request).isEqualTo(answer);
        }
        assertThat(follower.rows()).isEqualTo(leader.rows());
    }
}
