package dev.quorate.internal.backups.export;

import dev.quorate.types.GroupId;

/// An entry of a group's log, up to which a segment covers that log (rule A7).
///
/// @param stampMicros its log time, which the same index has in no other history
public record LogAnchor(GroupId group, long index, long stampMicros) {}
