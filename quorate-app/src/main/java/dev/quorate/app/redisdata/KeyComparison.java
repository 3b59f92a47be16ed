package dev.quorate.app.redisdata;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.rdb.RdbValue.Consumer;
import dev.quorate.internal.kv.rdb.RdbValue.Entries;
import dev.quorate.internal.kv.rdb.RdbValue.EntryId;
import dev.quorate.internal.kv.rdb.RdbValue.Group;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compares keys with those on a server: types, all elements, and expiries to the millisecond.
final class KeyComparison {
    /// A key that expires this soon may be gone already by the clock of the server.
    private static final long CLOCK_SKEW_MILLIS = 2_000;

    /// Expiries from about the year 65,000 on count as equal: the store lowers those after 75,039.
    private static final long DISTANT_MILLIS = 2_000_000_000_000_000L;

    private KeyComparison() {}

    /// The keys of one database that differ on the server.
    static List<KeyProblem> differences(RetryingClient client, List<RdbKey> keys) {
        Map<Bytes, RdbKey> found =
                KeyReader.read(
                        client,
                        keys.getFirst().database(),
                        keys.stream().map(RdbKey::name).toList(),
                        keys.stream().map(key -> key.value().type()).toList());
        long soonMillis = System.currentTimeMillis() + CLOCK_SKEW_MILLIS;
        List<KeyProblem> problems = new ArrayList<>();
        for (RdbKey key : keys) {
            String difference = difference(key, found.get(key.name()));
            if (difference != null && !key.isExpiredAt(soonMillis)) {
                problems.add(new KeyProblem(key, difference));
            }
        }
        return problems;
    }

    /// How the key on the server differs; null if it does not.
    static @Nullable String difference(RdbKey expected, @Nullable RdbKey actual) {
        if (actual == null) {
            return "is missing";
        }
        if (!actual.value().type().equals(expected.value().type())) {
            return "is a %s, not a %s".formatted(actual.value().type(), expected.value().type());
        }
        if (!content(actual.value()).equals(content(expected.value()))) {
            return "has other content";
        }
        // before Redis 7.0 this ID was not recorded
        if (expected.value() instanceof Entries one
                && actual.value() instanceof Entries other
                && !one.maxDeleted().equals(EntryId.ZERO)
                && !one.maxDeleted().equals(other.maxDeleted())) {
            return "has another greatest deleted ID";
        }
        return Math.min(actual.expiryMillis(), DISTANT_MILLIS)
                        == Math.min(expected.expiryMillis(), DISTANT_MILLIS)
                ? null
                : "has the expiry %d, not %d"
                        .formatted(actual.expiryMillis(), expected.expiryMillis());
    }

    /// Something that is equal for equal values.
    private static Object content(RdbValue value) {
        return switch (value) {
            case RdbValue.Text _, RdbValue.Items _, RdbValue.Unsupported _ -> value;
            case RdbValue.Members set -> new HashSet<>(set.members());
            case RdbValue.Fields hash -> new HashSet<>(hash.fields());
            case RdbValue.Scores sorted -> {
                Map<Bytes, Double> scores = new HashMap<>();
                // adding zero turns -0 into 0
                sorted.members().forEach(one -> scores.put(one.member(), one.score() + 0.0));
                yield scores;
            }
            case Entries stream -> {
                Map<Bytes, Object> groups = new HashMap<>();
                stream.groups().forEach(group -> groups.put(group.name(), content(group)));
                yield List.of(stream.entries(), stream.last(), stream.addedCount(), groups);
            }
        };
    }

    /// Without times: a server lowers those that are ahead of its clock.
    private static Object content(Group group) {
        Map<Bytes, Map<EntryId, Long>> consumers = new HashMap<>();
        for (Consumer consumer : group.consumers()) {
            Map<EntryId, Long> deliveries = new HashMap<>();
            consumer.pending().forEach(one -> deliveries.put(one.id(), one.deliveryCount()));
            consumers.put(consumer.name(), deliveries);
        }
        return List.of(group.delivered(), group.readCount(), consumers);
    }
}
