package dev.quorate.internal.transaction;

import dev.quorate.types.Bytes;

/// A query, command or result, and the slot that it concerns.
public record SlotBytes(int slot, Bytes content) {}
