package dev.quorate.internal.transaction;

/// The rank of a request that waits for locks: the lower one goes first. A transaction keeps it
/// over its retries.
///
/// @param micros the latest log time that its node had seen when it arrived
public record Age(long micros, long tieBreaker) implements Comparable<Age> {
    @Override
    public int compareTo(Age other) {
        int order = Long.compare(micros, other.micros);
        return order == 0 ? Long.compare(tieBreaker, other.tieBreaker) : order;
    }
}
