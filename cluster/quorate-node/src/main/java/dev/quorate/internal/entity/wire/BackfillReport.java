package dev.quorate.internal.entity.wire;

import java.util.List;

/// One backfill, for operators.
///
/// @param state `waiting`, `running`, `failing`, `ended`, or `required` once a program relies on it
/// @param failed the number of entities on which it fails
/// @param lacking the nodes for whose programs it waits
public record BackfillReport(
        String type, String name, String state, int percent, long failed, List<Long> lacking) {}
