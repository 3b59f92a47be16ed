package dev.quorate.entity;

/// The stored entities of one type.
///
/// @param bytes of their keys, values and elements, without compression and the engine's overhead
public record EntitySize(long count, long bytes) {
    /// The sum of both.
    public EntitySize plus(EntitySize other) {
        return new EntitySize(count + other.count, bytes + other.bytes);
    }
}
