package dev.quorate.internal.kvsim.redis;

import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.sim.Prng;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Random Redis commands on a few keys of each type.
public final class CommandMix {

    /// Keys expire within this time, or long after a run.
    public static final int TTL_MILLIS_MAX = 300;

    private static final List<String> TAGS =
            StoreDraws.VSHARDS.stream().map(CommandMix::tag).toList();

    /// Commands by type. `@` begins a key, `V` is a new value, `N` a new number, `I` a small one,
    /// `T` a time to live.
    private static final List<Family> FAMILIES =
            List.of(
                    new Family(
                            "set @s V;set @s V px T;append @s N;getdel @s;incrby @n N;pexpire @n T",
                            "get @s;get @n"),
                    new Family(
                            "rpush @l V;rpush @l V V V;lpush @l V;lset @l I V;lset @l I V;lpop"
                                + " @l;ltrim @l I -1;rpoplpush @l @m;rpop @m;rename @l @m;pexpire"
                                + " @m T",
                            "lindex @l I;lindex @l I;lindex @m I;lrange @l 0 -1;llen @l"),
                    new Family("lset @l I V;lset @l I V;lset @l I V;rpush @l V", "lindex @l I"),
                    new Family(
                            "hset @h I V;hset @h N V;hdel @h I;pexpire @h T;del @h",
                            "hget @h I;hgetall @h;hlen @h"),
                    new Family(
                            // the largest one gives the set a rank index
                            "sadd @e I;sadd @e N N N N N N;sadd @e"
                                    + " N".repeat(128)
                                    + ";srem @e I;pexpire @e T;del @e",
                            "sismember @e I;smembers @e;scard @e"),
                    new Family(
                            "zadd @z N I;zadd @z I N;zrem @z I;zpopmin @z;pexpire @z T",
                            "zscore @z I;zrange @z 0 -1 withscores;zcard @z"),
                    new Family(
                            "xadd @x maxlen 4 N f V;xadd @x maxlen 9 N f V;del @x",
                            "xrange @x - +;xlen @x"));

    private static final Family HYPERLOGLOGS =
            new Family(
                    "pfadd @p I;pfadd @p I I;pfmerge @q @p;pexpire @p T;del @q",
                    "pfcount @p;pfcount @p @q");

    /// `P` is a position near the end of a page. A script sets whole strings, which would not fit
    /// the simulated journal.
    private static final Family LONG_STRINGS =
            new Family(
                    "setrange @b P V;setrange @b P V;setrange @c P V;append @b V;set @b V;eval"
                            + " ASSIGN 2 @b @c;rename @b @c;pexpire @b T;del @c",
                    "getrange @b P P;getrange @c P P;strlen @b");

    private static final List<String> WHOLE =
            List.of(
                    "get @s",
                    "get @n",
                    "lrange @l 0 -1",
                    "lrange @m 0 -1",
                    "hgetall @h",
                    "smembers @e",
                    "scard @e",
                    "pfcount @p",
                    "pfcount @q",
                    "exists @p",
                    "exists @q",
                    "zrange @z 0 -1 withscores",
                    "xrange @x - +");

    private record Family(List<String> writes, List<String> reads) {
        Family(String writes, String reads) {
            this(List.of(writes.split(";")), List.of(reads.split(";")));
        }
    }

    private final Prng random;
    private final List<Family> families = new ArrayList<>(FAMILIES);
    private final List<String> whole = new ArrayList<>(WHOLE);
    private long lastNumber = 100;

    public CommandMix(Prng random) {
        this.random = random;
        families.add(HYPERLOGLOGS);
        // one type dominates, so that its commands meet each other
        families.addAll(Collections.nCopies(random.pick(List.of(0, 5, 30)), random.pick(families)));
    }

    /// Lets half of the commands use long strings.
    public void addLongStrings() {
        families.addAll(Collections.nCopies(families.size(), LONG_STRINGS));
        whole.addAll(List.of("get @b", "get @c"));
    }

    private static String tag(VShardId vshard) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "{" + n + "}")
                .filter(tag -> KeySlot.vshardOf(Bytes.utf8(tag).toByteArray()).equals(vshard))
                .findFirst()
                .orElseThrow();
    }

    /// A read, a write, a transaction or a script.
    public RedisCall next(VShardId vshard) {
        int choice = random.nextInt(100);
        if (choice < 30) {
            return call(RedisCall.Kind.READ, vshard, read());
        }
        if (choice < 92) {
            return call(RedisCall.Kind.WRITE, vshard, write());
        }
        if (choice < 97) {
            return call(RedisCall.Kind.WRITE, vshard, write(), read(), write());
        }
        return call(
                RedisCall.Kind.WRITE,
                vshard,
                random.pick(
                        List.of("eval MOVE 3 @l @m @n", "eval REFUSING 1 @n", "blpop @m 0.05")));
    }

    private String read() {
        return random.pick(random.pick(families).reads());
    }

    private String write() {
        return random.pick(random.pick(families).writes());
    }

    /// Reads of all that a vShard holds.
    public List<RedisCall> whole(VShardId vshard) {
        return whole.stream().map(read -> call(RedisCall.Kind.READ, vshard, read)).toList();
    }

    public RedisCall call(RedisCall.Kind kind, VShardId vshard, String... patterns) {
        List<List<String>> commands = new ArrayList<>();
        for (String pattern : patterns) {
            commands.add(Stream.of(pattern.split(" ")).map(word -> fill(word, vshard)).toList());
        }
        return new RedisCall(kind, vshard, commands);
    }

    private String fill(String word, VShardId vshard) {
        return switch (word) {
            case "V" -> "v" + ++lastNumber;
            case "N" -> Long.toString(++lastNumber);
            case "I" -> Integer.toString(random.nextInt(8));
            case "T" ->
                    Integer.toString(
                            random.nextBoolean() ? 1 + random.nextInt(TTL_MILLIS_MAX) : 86_400_000);
            case "P" ->
                    Integer.toString(
                            random.pick(List.of(0, 8_190, 65_534, 73_726, 81_900))
                                    + random.nextInt(4));
            case "ASSIGN" -> RedisModel.ASSIGNING_SCRIPT;
            case "MOVE" -> RedisModel.MOVE_SCRIPT;
            case "REFUSING" -> RedisModel.REFUSING_SCRIPT;
            default -> word.startsWith("@") ? TAGS.get(vshard.value()) + word.substring(1) : word;
        };
    }
}
