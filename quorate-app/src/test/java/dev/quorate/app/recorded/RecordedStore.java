package dev.quorate.app.recorded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Fills the Redis store with all that a cluster version offers, and lists its contents.
final class RecordedStore {
    /// Separates a command from its reply in a list of contents.
    static final String ARROW = " -> ";

    /// The year 2200, in seconds.
    private static final long EXPIRY = 7_258_118_400L;

    /// Its result depends on the order of tables, on random numbers and on the format of numbers.
    private static final String SCRIPT =
            """
            local t = {zeta = 1, alpha = 2.5, mid = 'x', [7] = 1e15}
            for k in pairs(t) do redis.call('rpush', KEYS[1], k) end
            redis.call('rpush', KEYS[1], cjson.encode(t), cmsgpack.pack(t), math.random(1e6), tostring(1 / 3))
            """;

    private final int version;
    private final Set<String> reads = new LinkedHashSet<>();

    RecordedStore(int version) {
        this.version = version;
    }

    /// Writes keys with a prefix, and changes some that the earlier calls have written.
    void fill(StoreSession store, String prefix) throws IOException {
        for (int i = 0; i < 12; i++) {
            String key = prefix + i;
            run(store, key, "set K:s v\u00ff" + i + " exat " + EXPIRY, "get K:s", "expiretime K:s");
            run(store, key, "incr counter" + i, "get counter" + i);
            run(store, key, "mset {K}a 1 {K}b 2; del {K}b", "get {K}a", "get {K}b");
            if (version >= 2) {
                fillCollections(store, key, i);
            }
            if (version >= 4) {
                run(store, key, "multi; incr K:a; rpush K:m a; exec; rename K:m K:n", "get K:a");
                run(store, key, "pfadd K:p a b " + i, "pfcount K:p", "lrange K:n 0 -1");
            }
        }
        run(store, prefix, "del early" + prefix.length() + ":s");
        if (version >= 4) {
            String members =
                    IntStream.range(0, 300)
                            .mapToObj(n -> n * 7 % 301 + " m" + n)
                            .collect(Collectors.joining(" "));
            run(store, prefix, "zadd large " + members, "zrange large 0 -1 withscores");
            run(store, prefix, "zremrangebyscore large 100 200", "zrank large m250");
            run(store, prefix, "select 1; set K other; select 0", "select 1; get K; select 0");
        }
    }

    /// Writes values that are stored in blob files and in pages, and takes a timed lock.
    void fillLarge(StoreSession store, String prefix) throws IOException {
        if (version >= 5) {
            run(store, prefix, "set K:blob " + "b".repeat(20_000), "get K:blob");
            run(store, prefix, "set K:paged " + "p".repeat(70_000), "get K:paged");
            run(store, prefix, "setrange K:paged 98300 across-pages; q.hold K holder 1000");
        }
    }

    private void fillCollections(StoreSession store, String key, int i) throws IOException {
        run(store, key, "hset K:h a 1 b " + i, "hgetall K:h");
        run(store, key, "rpush K:l a b c " + i + "; lpop K:l", "lrange K:l 0 -1");
        run(store, key, "sadd K:t x y " + i, "sort_ro K:t alpha");
        run(store, key, "zadd K:z 1.5 a -inf b " + i + " c", "zrange K:z 0 -1 withscores");
        run(store, key, "expireat K:z " + EXPIRY, "expiretime K:z");
        run(store, key, "xadd K:x * f " + i + "; xgroup create K:x g 0", "xrange K:x - +");
        run(store, key, "xreadgroup group g c streams K:x >", "xpending K:x g");
        run(store, key, "multi; incr {K}a; setbit {K}c " + i + " 1; exec", "get {K}c");
        store.call(List.of("eval", SCRIPT, "1", key + ":lua"));
        reads.add("lrange " + key + ":lua 0 -1");
    }

    /// Sends commands, and keeps those that read their results. `K` stands for the key.
    private void run(StoreSession store, String key, String writes, String... reading)
            throws IOException {
        replies(store, writes.replace("K", key));
        List.of(reading).forEach(read -> reads.add(read.replace("K", key)));
    }

    void addUser(StoreSession store) throws IOException {
        run(store, "", "acl setuser app on >throw-away ~early* +get", "acl users");
    }

    /// One line for each read: its commands and their replies.
    List<String> contents(StoreSession store) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String read : reads) {
            lines.add(read + ARROW + replies(store, read));
        }
        // version 1 has no port that counts the keys of all nodes
        long strings = lines.stream().filter(line -> line.matches("get .*\"")).count();
        lines.add("dbsize" + ARROW + (version == 1 ? ":" + strings : store.call("dbsize")));
        return lines;
    }

    /// Sends commands that are separated by semicolons.
    static String replies(StoreSession store, String commands) throws IOException {
        List<String> replies = new ArrayList<>();
        for (String command : commands.split("; ", -1)) {
            replies.add(store.call(command));
        }
        return String.join("; ", replies);
    }
}
