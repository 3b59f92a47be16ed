package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The keys and values of a benchmark. Values are random bytes, which do not compress.
final class DataSet {
    static final int DEFAULT_KEYS = 100_000;

    /// Values are parts of a pool that is far larger than a compressed block of a store.
    private static final int POOL_BYTES = 8 << 20;

    private static final Pattern SIZE = Pattern.compile("(\\d{1,6}) ?([kmg])(?:ib)?");

    private final int keys;
    private final int valueBytes;
    private final Zipfian ranks;
    private final byte[] pool;

    DataSet(int keys, int valueBytes) {
        this.keys = keys;
        this.valueBytes = valueBytes;
        ranks = new Zipfian(keys);
        pool = new byte[POOL_BYTES + valueBytes];
        new SplittableRandom(0).nextBytes(pool);
    }

    /// As many keys as give values of a total size such as `5GiB` or `512m`.
    static DataSet ofSize(String size, int valueBytes) {
        Matcher form = SIZE.matcher(size.toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            throw new CommandFailure("--data must be a size such as 512MiB or 5GiB.");
        }
        long bytes = Long.parseLong(form.group(1)) << (10 * ("kmg".indexOf(form.group(2)) + 1));
        long keys = bytes / valueBytes;
        if (keys < 1 || keys > Integer.MAX_VALUE) {
            throw new CommandFailure(
                    "--data divided by --value is %d keys, but must be 1 to %d."
                            .formatted(keys, Integer.MAX_VALUE));
        }
        return new DataSet((int) keys, valueBytes);
    }

    int keys() {
        return keys;
    }

    int valueBytes() {
        return valueBytes;
    }

    /// The hash slots of the names spread the frequent keys over the groups.
    int zipfianKey(RandomGenerator random) {
        return ranks.next(random);
    }

    static byte[] name(int key) {
        return ("key:" + key).getBytes(StandardCharsets.US_ASCII);
    }

    ByteBuffer value(RandomGenerator random) {
        return ByteBuffer.wrap(pool, random.nextInt(POOL_BYTES), valueBytes);
    }
}
