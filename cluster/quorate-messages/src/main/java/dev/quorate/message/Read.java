package dev.quorate.message;

import org.jspecify.annotations.Nullable;

/// A message that only reads its entity.
///
/// @param <R> its reply
public non-sealed interface Read<R extends @Nullable Object> extends Message<R> {}
