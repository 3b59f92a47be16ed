package dev.quorate.internal.kvsim.redis;

import dev.quorate.internal.sim.Prng;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Random calls whose keys are in several slots, and plain commands on the same keys.
public final class CrossSlotMix {
    /// Two slots of one vShard, and one of each other.
    public static final List<String> TAGS =
            Stream.of(0, 1, 16, 32, 48).map(CrossSlotMix::tag).toList();

    /// Beginnings of keys in two slots. The first two share a lock if `n` follows.
    public static final List<String> IN_TWO_SLOTS =
            List.of(tag(0) + 73_975, tag(0) + 101_482, tag(0), tag(16), tag(16) + 1, tag(16) + 2);

    /// `@` begins a key of any slot, `N` is a new number, `T` a time to live; `;` separates the
    /// commands of a transaction.
    private static final List<String> WRITES =
            List.of(
                    "incrby @n N",
                    "incrby @n 1",
                    "incrby @n -1",
                    "getdel @n",
                    "incrby @n N;incrby @n N",
                    "incrby @n N;get @n",
                    "set @n N px T;get @n",
                    "mset @n N @n N",
                    "msetnx @n N @n N",
                    "unlink @n @l",
                    "rename @n @n",
                    "rpush @l N",
                    "rpush @l N N N N;rpush @l N",
                    "pexpire @l T",
                    "rpoplpush @l @l",
                    "rename @l @l",
                    "copy @l @l replace",
                    "rename @l @l;lrange @l 0 -1",
                    "copy @l @l replace;rename @l @l;rpoplpush @l @l",
                    "blpop @l @l 0.05",
                    "eval MOVE 3 @l @l @n",
                    "eval UNDECLARED 1 @l @l @n",
                    "zadd @z N N;zpopmin @z",
                    "rename @z @z",
                    "pfadd @p I I",
                    "move @l OTHER",
                    "select OTHER;rpop @l;select OWN;rpop @l",
                    "pfmerge @p @p @p",
                    "restore @l 0 PAYLOAD",
                    "restore @l T PAYLOAD replace");

    private static final List<String> READS =
            List.of(
                    "get @n",
                    "lrange @l 0 -1",
                    "mget @n @n @n",
                    "pfcount @p @p",
                    "lrange @l 0 -1;select OTHER;lrange @l 0 -1;select OWN",
                    "lrange @l 0 -1;lrange @l 0 -1",
                    "zrange @z 0 -1 withscores;get @n");

    private final Prng random;
    private final int database;
    private final List<String> tags;
    private final List<String> writes;
    private final List<String> reads = new ArrayList<>(READS);
    private long lastNumber = 100;

    /// @param database that clients have selected
    /// @param tags the beginnings of keys
    /// @param allowed selects among the patterns of writes
    public CrossSlotMix(Prng random, int database, List<String> tags, Predicate<String> allowed) {
        writes = WRITES.stream().filter(allowed).toList();
        this.database = database;
        this.random = random;
        this.tags = tags;
    }

    /// At least two of [#TAGS].
    public static List<String> someTags(Prng random) {
        List<String> all = new ArrayList<>(TAGS);
        Collections.shuffle(all, random);
        return all.subList(0, 2 + random.nextInt(TAGS.size() - 1));
    }

    /// Whether a pattern can become a transaction across slots.
    public static boolean hasSeveralKeys(String pattern) {
        return pattern.indexOf('@') != pattern.lastIndexOf('@');
    }

    public static String tag(int slot) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "{" + n + "}")
                .filter(tag -> KeySlot.of(Bytes.utf8(tag).toByteArray()) == slot)
                .findFirst()
                .orElseThrow();
    }

    public RedisCall read() {
        return call(RedisCall.Kind.READ, random.pick(reads));
    }

    /// Makes most reads `MGET`s.
    public void readMany() {
        reads.addAll(Collections.nCopies(2 * READS.size(), "mget @n @n @n @n @n"));
    }

    public RedisCall write() {
        return call(RedisCall.Kind.WRITE, random.pick(writes));
    }

    public RedisCall watch() {
        return call(RedisCall.Kind.READ, random.pick(List.of("watch @n", "watch @n @l")));
    }

    /// Reads all keys and deletes them.
    public RedisCall takeAll() {
        String one =
                "get @n;lrange @l 0 -1;zrange @z 0 -1 withscores;pfcount @p;unlink @n @l @z"
                        + " @p;select OTHER;lrange @l 0 -1;unlink @l;select OWN";
        return call(
                RedisCall.Kind.WRITE,
                tags.stream().map(tag -> one.replace("@", tag)).collect(Collectors.joining(";")));
    }

    /// The keys that a call declares.
    public static Set<String> keysOf(RedisCall call) {
        return call.commands().stream()
                .flatMap(words ->
                        words.stream()
                                .limit(
                                        words.contains(RedisModel.UNDECLARED_SCRIPT)
                                                ? 4
                                                : words.size()))
                .filter(word -> word.startsWith("{"))
                .collect(Collectors.toSet());
    }

    private RedisCall call(RedisCall.Kind kind, String pattern) {
        return new RedisCall(
                kind,
                new VShardId(0),
                Stream.of(pattern.split(";"))
                        .map(command -> Stream.of(command.split(" ")).map(this::fill).toList())
                        .toList());
    }

    private String fill(String word) {
        return switch (word) {
            case "N" -> Long.toString(++lastNumber);
            case "T" -> Integer.toString(random.chance(0.8) ? 1 + random.nextInt(60) : 86_400_000);
            case "I" -> Integer.toString(random.nextInt(8));
            case "PAYLOAD" -> RedisModel.LIST_PAYLOAD;
            case "OWN" -> Integer.toString(database);
            case "OTHER" -> RedisModel.OTHER_DATABASE;
            case "MOVE" -> RedisModel.MOVE_SCRIPT;
            case "UNDECLARED" -> RedisModel.UNDECLARED_SCRIPT;
            default -> word.startsWith("@") ? random.pick(tags) + word.substring(1) : word;
        };
    }
}
