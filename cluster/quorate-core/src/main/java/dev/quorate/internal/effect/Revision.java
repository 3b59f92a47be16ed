package dev.quorate.internal.effect;

/// The version that an effect gives to the slots that it writes. It identifies the effect.
///
/// @param slot the first one that the effect names
/// @param micros the last log time that the effect has used. Its entry has at least this time, so a
///   revision never repeats (rule E2)
public record Revision(int slot, long micros) {}
