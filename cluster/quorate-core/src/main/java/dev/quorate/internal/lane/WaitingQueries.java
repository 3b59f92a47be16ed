package dev.quorate.internal.lane;

/// Counts the queries that wait for a change in all workers of a node. Thread-safe.
final class WaitingQueries {
    private static final int WAITING_MAX = 200_000;

    private int count;

    /// Counts one more query, unless the limit is reached.
    synchronized boolean admit() {
        if (count >= WAITING_MAX) {
            return false;
        }
        count++;
        return true;
    }

    /// Counts queries that wait again; a negative number for those that no longer wait.
    synchronized void add(int queries) {
        count += queries;
    }
}
