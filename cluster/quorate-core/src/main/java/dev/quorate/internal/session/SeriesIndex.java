package dev.quorate.internal.session;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// The keys of a [SessionTable] that belong to series of writes: their results, and their fences
/// (rule C7). A key leaves with its row, so the memory does not depend on deadlines.
final class SeriesIndex {
    private final NavigableSet<SessionKey> bySeries = new TreeSet<>(SeriesIndex::compareSeries);
    private final NavigableSet<SessionKey> byExpiry = new TreeSet<>(SeriesIndex::compareExpiry);

    /// By series; in each one the fences come first, the highest at the front. Every write needs
    /// dozens of comparisons, and the JIT does not inline a chain of comparators.
    private static int compareSeries(SessionKey one, SessionKey other) {
        int order = Long.compare(one.clientHigh(), other.clientHigh());
        order = order != 0 ? order : Long.compare(one.clientLow(), other.clientLow());
        order = order != 0 ? order : Long.compare(one.sequence(), other.sequence());
        order = order != 0 ? order : Integer.compare(one.vShard(), other.vShard());
        return order != 0 ? order : Long.compare(one.notAfterMicros(), other.notAfterMicros());
    }

    private static int compareExpiry(SessionKey one, SessionKey other) {
        int order = Long.compare(one.notAfterMicros(), other.notAfterMicros());
        return order != 0 ? order : compareSeries(one, other);
    }

    /// Whether a key belongs here.
    static boolean takes(SessionKey key) {
        return key.isInSeries() || key.isFence();
    }

    void add(SessionKey key) {
        bySeries.add(key);
        byExpiry.add(key);
    }

    void remove(SessionKey key) {
        bySeries.remove(key);
        byExpiry.remove(key);
    }

    long firstExpiryMicros() {
        return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.first().notAfterMicros();
    }

    /// The key that expires first; there must be one.
    SessionKey firstToExpire() {
        return byExpiry.first();
    }

    /// Whether a fence of the whole group, or of the write's vShard, refuses a write.
    boolean refuses(SessionKey write) {
        for (SessionKey fence : fencesOf(write.clientHigh(), write.clientLow())) {
            if (fence.number() >= write.number()
                    && (fence.vShard() == SessionKey.NO_VSHARD
                            || fence.vShard() == write.vShard())) {
                return true;
            }
        }
        return false;
    }

    /// The results that an acknowledgement frees.
    List<SessionKey> resultsUpTo(Acknowledgement upTo) {
        long last = -SessionKey.ofFence(0, upTo, 0).sequence();
        return List.copyOf(between(upTo.seriesHigh(), upTo.seriesLow(), 0, last));
    }

    NavigableSet<SessionKey> fencesOf(long seriesHigh, long seriesLow) {
        return between(seriesHigh, seriesLow, Long.MIN_VALUE, 0);
    }

    private NavigableSet<SessionKey> between(long high, long low, long first, long last) {
        return bySeries.subSet(
                new SessionKey(Integer.MIN_VALUE, high, low, first, Long.MIN_VALUE),
                /* fromInclusive= */ true,
                new SessionKey(Integer.MAX_VALUE, high, low, last, Long.MAX_VALUE),
                /* toInclusive= */ true);
    }
}
