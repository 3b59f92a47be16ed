package dev.quorate.entity.wire;

import java.util.List;

/// The lasting troubles of the handlers on one node, as JSON over the links.
///
/// @param hung the calls that have exceeded their time and still run
/// @param timers the types that have failed timers in the node's replicas
public record HandlerReport(
        List<String> hung, List<FailedTimers> timers, OutboxReport outbox, TableReport tables) {
    /// No trouble.
    public static final HandlerReport NONE =
            new HandlerReport(List.of(), List.of(), OutboxReport.NONE, TableReport.NONE);

    /// The failed timers of a type.
    ///
    /// @param latest the key and cause of the last failure on this node; empty for none
    public record FailedTimers(String type, long count, String latest) {}
}
