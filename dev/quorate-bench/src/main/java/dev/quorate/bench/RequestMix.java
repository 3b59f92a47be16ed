package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// What the clients of a key-value store do: one command on uniform keys, or a mix like those of
/// YCSB on zipfian keys.
enum RequestMix {
    SET(0, Access.WRITE),
    /// Whole pipelines of keys that no other client uses: see [BatchLoop].
    SET_BATCH(0, Access.WRITE),
    GET(100, Access.READ),
    YCSB_A(50, Access.WRITE),
    YCSB_B(95, Access.WRITE),
    YCSB_F(50, Access.READ_THEN_WRITE);

    /// One request of a client.
    enum Access {
        READ,
        WRITE,
        /// Two commands that count as one request. As in YCSB, they are not atomic.
        READ_THEN_WRITE
    }

    private final int readPercent;
    private final Access other;

    RequestMix(int readPercent, Access other) {
        this.readPercent = readPercent;
        this.other = other;
    }

    static RequestMix named(String label) {
        return Stream.of(values())
                .filter(one -> one.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailure(
                                "The operation \"%s\" is none of %s."
                                        .formatted(
                                                label,
                                                Stream.of(values())
                                                        .map(RequestMix::label)
                                                        .toList())));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isYcsb() {
        return this != SET && this != SET_BATCH && this != GET;
    }

    Access nextAccess(RandomGenerator random) {
        return random.nextInt(100) < readPercent ? Access.READ : other;
    }

    int nextKey(DataSet data, RandomGenerator random) {
        return isYcsb() ? data.zipfianKey(random) : random.nextInt(data.keys());
    }
}
