package dev.quorate.effect;

/// One version of a slot's entities.
///
/// @param micros the last log time that the effect has used. Its entry has at least this time, so a
///   revision never repeats (rule E2)
public record Revision(int slot, long micros) {}
