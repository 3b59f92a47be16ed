package dev.quorate.check;

import dev.quorate.types.NodeId;
import java.util.List;

/// The extent of one comparison of a group's states.
///
/// @param index the position in the group's log at which the states were compared
/// @param stampMicros log time of that position
/// @param hasData false if a state machine offers no scan, so that its rows were not compared
/// @param compared nodes whose replicas took part
/// @param skipped the other replicas
public record Coverage(
        long index,
        long stampMicros,
        boolean hasData,
        List<NodeId> compared,
        List<Skipped> skipped) {
    /// Before the first comparison.
    public static final Coverage NONE = new Coverage(0, 0, false, List.of(), List.of());

    /// A replica that could not be compared.
    public record Skipped(NodeId node, String reason) {}
}
