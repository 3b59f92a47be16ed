package dev.quorate.app.redisdata;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.state.DumpedValue;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes and compares small keys with `MRESTORE` and `MDUMP`, for which a node needs one log entry
/// or query per vShard. These are only a faster way: each key that they do not confirm is left to
/// [KeyWriter] and [KeyComparison], which also name its problem.
final class BatchCommands {
    /// Larger keys gain little, and would exceed their share of the reply to `MDUMP`.
    private static final long KEY_BYTES_MAX = 64 * 1024;

    private static final int REQUEST_KEYS_MAX = 2_000;
    private static final long REQUEST_BYTES = 1024 * 1024;

    /// An entry can create 512 sorted sets.
    private static final int VSHARD_KEYS_MAX = 500;

    private static final Bytes MRESTORE = Bytes.utf8("mrestore");
    private static final Bytes MDUMP = Bytes.utf8("mdump");

    /// Whether the user lacks the right to `MRESTORE`.
    private volatile boolean isForbidden;

    private @Nullable Boolean areOffered;

    /// False if the server is Redis, or refuses this user. The first call tries a key of the
    /// import, since the user may have no right to others.
    boolean areOffered(RetryingClient client, RdbKey key) {
        if (areOffered == null) {
            areOffered =
                    client.askIn(key.database(), dumping(List.of(key))) instanceof Reply.Sequence;
        }
        return areOffered;
    }

    /// Writes keys of one database, and returns those that are left.
    List<RdbKey> write(RetryingClient client, List<RdbKey> keys) {
        return isForbidden
                ? keys
                : unconfirmed(
                        client,
                        keys,
                        BatchCommands::restoring,
                        (_, reply) -> {
                            if (reply instanceof Reply.AnyError error
                                    && Replies.code(error).equals("NOPERM")) {
                                isForbidden = true;
                            }
                            return reply.equals(Reply.OK);
                        });
    }

    /// Reads keys of one database, and returns those that are not known to be equal.
    List<RdbKey> compare(RetryingClient client, List<RdbKey> keys) {
        return unconfirmed(client, keys, BatchCommands::dumping, BatchCommands::isEqual);
    }

    private static List<RdbKey> unconfirmed(
            RetryingClient client,
            List<RdbKey> keys,
            Function<List<RdbKey>, List<Bytes>> command,
            BiPredicate<RdbKey, Reply> isConfirmed) {
        List<RdbKey> left = new ArrayList<>();
        for (List<RdbKey> some : requests(keys, left)) {
            Reply reply = client.askIn(some.getFirst().database(), command.apply(some));
            for (int i = 0; i < some.size(); i++) {
                Reply own =
                        reply instanceof Reply.Sequence(List<Reply> items)
                                        && items.size() == some.size()
                                ? items.get(i)
                                : reply;
                if (!isConfirmed.test(some.get(i), own)) {
                    left.add(some.get(i));
                }
            }
        }
        return left;
    }

    /// Divides keys into requests. [KeyPartition] has made those of a vShard neighbours.
    ///
    /// @param left receives the streams and the large keys
    private static List<List<RdbKey>> requests(List<RdbKey> keys, List<RdbKey> left) {
        List<List<RdbKey>> requests = new ArrayList<>();
        long bytes = 0;
        int vshard = -1;
        int ofVShard = 0;
        for (RdbKey key : keys) {
            long weight = key.weightBytes();
            if (weight > KEY_BYTES_MAX || key.value() instanceof RdbValue.Entries) {
                left.add(key);
                continue;
            }
            int own = KeySlot.vshardOf(key.name().toByteArray()).value();
            ofVShard = own == vshard ? ofVShard : 0;
            vshard = own;
            if (requests.isEmpty()
                    || requests.getLast().size() == REQUEST_KEYS_MAX
                    || bytes >= REQUEST_BYTES
                    || ofVShard == VSHARD_KEYS_MAX) {
                requests.add(new ArrayList<>());
                bytes = 0;
                ofVShard = 0;
            }
            requests.getLast().add(key);
            bytes += weight;
            ofVShard++;
        }
        return requests;
    }

    private static List<Bytes> restoring(List<RdbKey> keys) {
        List<Bytes> words = new ArrayList<>(List.of(MRESTORE));
        for (RdbKey key : keys) {
            words.add(key.name());
            words.add(Bytes.utf8(Long.toString(key.expiryMillis())));
            words.add(DumpedValue.of(key.value()).encode());
        }
        return words;
    }

    private static List<Bytes> dumping(List<RdbKey> keys) {
        List<Bytes> words = new ArrayList<>(List.of(MDUMP));
        keys.forEach(key -> words.add(key.name()));
        return words;
    }

    private static boolean isEqual(RdbKey key, Reply reply) {
        if (!(reply instanceof Reply.Sequence(List<Reply> pair)
                && pair.size() == 2
                && pair.getFirst() instanceof Reply.Int(long expiryMillis)
                && pair.getLast() instanceof Reply.Bulk(Bytes dump))) {
            return false;
        }
        DumpedValue value = DumpedValue.decodeOwn(dump);
        return value != null
                && KeyComparison.difference(
                                key,
                                new RdbKey(
                                        key.database(), key.name(), expiryMillis, valueOf(value)))
                        == null;
    }

    /// Shares no code with the translation for writes, whose faults would confirm themselves.
    private static RdbValue valueOf(DumpedValue dump) {
        List<Bytes> parts = dump.arguments();
        return switch (dump.type()) {
            case STRING -> new RdbValue.Text(parts.getFirst());
            case LIST -> new RdbValue.Items(parts);
            case SET -> new RdbValue.Members(parts);
            case HASH -> new RdbValue.Fields(pairs(parts, RdbValue.Field::new));
            case SORTED_SET ->
                    new RdbValue.Scores(
                            pairs(parts, (score, member) -> RdbValue.Scored.parse(member, score)));
            case STREAM -> new RdbValue.Unsupported("stream");
        };
    }

    private static <T> List<T> pairs(List<Bytes> parts, BiFunction<Bytes, Bytes, T> pair) {
        List<T> all = new ArrayList<>(parts.size() / 2);
        for (int i = 0; i + 1 < parts.size(); i += 2) {
            all.add(pair.apply(parts.get(i), parts.get(i + 1)));
        }
        return all;
    }
}
