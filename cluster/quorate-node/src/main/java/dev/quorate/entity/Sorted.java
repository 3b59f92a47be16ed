package dev.quorate.entity;

/// A sorted map that each entity of a type has. Every element is a row of its own, so a handler
/// pays only for those that it uses.
///
/// In Kotlin, a key with several components must be a `@JvmRecord`.
///
/// @param name stored with the entity, and never changed
/// @param keyType `String` (by code point), `Long`, `Integer`, `Boolean`, `Instant`, `LocalDate`,
///   `Duration`, `UUID`, `byte[]`, or a record of these, sorted by its components in their order.
///   It can never change
/// @param valueType stored as JSON
public record Sorted<K, V>(String name, Class<K> keyType, Class<V> valueType) {
    /// Defines a collection, for [Entity#with].
    public static <K, V> Sorted<K, V> of(String name, Class<K> keyType, Class<V> valueType) {
        return new Sorted<>(name, keyType, valueType);
    }
}
