package dev.quorate.recovery;

import dev.quorate.internal.raft.Entry;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Entries that a recovery appends to a group's log, after the group's [GroupStep] if it has one.
///
/// @param node whose replica gets them
/// @param followers other nodes that could win an election, each with the first index at which its
///   log differs. They get a copy from there on, so that any leader has the entries
public record LogExtension(
        GroupId group, NodeId node, SortedMap<NodeId, Long> followers, List<Entry> entries) {
    public LogExtension {
        followers = Collections.unmodifiableSortedMap(new TreeMap<>(followers));
        entries = List.copyOf(entries);
    }
}
