package dev.quorate.message;

import org.jspecify.annotations.Nullable;

/// A message that may change its entity.
///
/// @param <R> its reply
public non-sealed interface Write<R extends @Nullable Object> extends Message<R> {}
