package dev.quorate.entity;

/// What an erasure has removed.
///
/// @param entities with their collections and timers
/// @param items messages and tasks of these entities, and messages to them
/// @param results those that were kept under idempotency keys
public record Erased(long entities, long items, long results) {
    /// Nothing.
    public static final Erased NONE = new Erased(0, 0, 0);

    /// The sum.
    public Erased plus(Erased other) {
        return new Erased(entities + other.entities, items + other.items, results + other.results);
    }
}
