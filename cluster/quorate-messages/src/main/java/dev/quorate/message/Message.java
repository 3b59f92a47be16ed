package dev.quorate.message;

import org.jspecify.annotations.Nullable;

/// A request to an entity, usually a record. It is stored as JSON under the simple name of its
/// class, which must not change.
///
/// @param <R> its reply; [Void] for none
public sealed interface Message<R extends @Nullable Object> permits Read, Write {}
