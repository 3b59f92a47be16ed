package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The history of a key that one client increments with pipelined commands of one data type. Each
/// reply is the number of writes so far, so it shows a write that was lost, doubled or reordered.
final class SoakCounter {
    /// The commands that write and read; `K` stands for the key, `N` for the number of the write.
    enum Type {
        LIST("RPUSH K N", "LLEN K"),
        NUMBER("INCR K", "GET K"),
        TEXT("APPEND K x", "STRLEN K"),
        HASH("HINCRBY K field 1", "HGET K field"),
        SORTED_SET("ZINCRBY K 1 member", "ZSCORE K member"),
        SET(
                "EVAL redis.call('sadd',KEYS[1],ARGV[1]);return(redis.call('scard',KEYS[1])) 1 K N",
                "SCARD K"),
        STREAM(
                "EVAL redis.call('xadd',KEYS[1],'*','n',ARGV[1]);return(redis.call('xlen',KEYS[1]))"
                        + " 1 K N",
                "XLEN K");

        private final String write;
        private final String read;

        Type(String write, String read) {
            this.write = write;
            this.read = read;
        }
    }

    /// In place of a reply: the command was certainly not executed.
    static final long REFUSED = -1;

    /// In place of a reply: the command may take effect, also later.
    static final long UNKNOWN = -2;

    final Type type;
    final String key;

    // by the number of the write
    private final List<Long> replies = new ArrayList<>();
    private final AtomicLong seen = new AtomicLong();
    private long possible;

    SoakCounter(Type type, String key) {
        this.type = type;
        this.key = key;
    }

    /// The next writes, whose replies go to [#written].
    List<List<String>> writes(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> words(type.write, replies.size() + i))
                .toList();
    }

    List<String> read() {
        return words(type.read, 0);
    }

    private List<String> words(String pattern, int number) {
        Map<String, String> values = Map.of("K", key, "N", Integer.toString(number));
        return Stream.of(pattern.split(" ", -1))
                .map(word -> values.getOrDefault(word, word))
                .toList();
    }

    /// The highest value that the writer has seen; no read that begins now may be lower. Any
    /// thread.
    long seen() {
        return seen.get();
    }

    /// Checks the replies to writes that were sent together.
    ///
    /// @param mayPermute whether they may take effect in any order among themselves
    void written(List<Long> next, boolean mayPermute) {
        replies.addAll(next);
        List<Long> ordered = mayPermute ? next.stream().sorted().toList() : next;
        possible += next.stream().filter(reply -> reply == UNKNOWN).count();
        for (long reply : ordered) {
            if (reply >= 0) {
                possible++;
                require(
                        reply > seen() && reply <= possible,
                        "a write is lost, doubled or out of order",
                        next);
                seen.set(reply);
            }
        }
    }

    /// Checks the writer's read after its writes.
    void wasRead(long reply) {
        if (reply >= 0) {
            require(
                    reply >= seen() && reply <= possible,
                    "a read is stale, or a write lost or doubled",
                    reply);
            seen.set(reply);
        }
    }

    /// Checks the final elements of a list.
    void hasElements(List<String> elements) {
        assertThat(elements).as(key).doesNotHaveDuplicates();
        for (String element : elements) {
            require(
                    replies.get(Integer.parseInt(element)) != REFUSED,
                    "a refused write took effect",
                    element);
        }
        for (int number = 0; number < replies.size(); number++) {
            int length = replies.get(number).intValue();
            require(
                    length < 0 || elements.get(length - 1).equals(Integer.toString(number)),
                    "an acknowledged write is not at its position",
                    number);
        }
    }

    private void require(boolean holds, String otherwise, Object found) {
        if (!holds) {
            throw new AssertionError(
                    "%s: %s: %s after %d, with at most %d writes"
                            .formatted(key, otherwise, found, seen(), possible));
        }
    }
}
