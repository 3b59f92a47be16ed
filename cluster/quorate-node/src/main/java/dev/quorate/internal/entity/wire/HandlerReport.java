package dev.quorate.internal.entity.wire;

import java.util.List;
import java.util.Objects;

/// The lasting troubles of the handlers on one node, as JSON over the links.
///
/// @param hung the calls that have exceeded their time and still run
/// @param timers the types that have failed timers in the node's replicas
/// @param earlySender the type whose handler has sent before cluster version 6; empty for none
public record HandlerReport(
        List<String> hung,
        List<FailedTimers> timers,
        OutboxReport outbox,
        TableReport tables,
        String earlySender,
        List<Unreadable> unreadable,
        List<LateTimers> late) {
    /// No trouble.
    public static final HandlerReport NONE =
            new HandlerReport(
                    List.of(),
                    List.of(),
                    OutboxReport.NONE,
                    TableReport.NONE,
                    "",
                    List.of(),
                    List.of());

    /// During a rolling upgrade, the reports of other nodes may lack the last two lists.
    public HandlerReport {
        unreadable = Objects.requireNonNullElse(unreadable, List.of());
        late = Objects.requireNonNullElse(late, List.of());
    }

    /// The stored values of a type, and the items in its outboxes, that the node's program cannot
    /// read.
    ///
    /// @param example the key and cause of one
    public record Unreadable(String type, long count, String example) {}

    /// Why this program must not reach further nodes; empty if it may. A snapshot repairs the
    /// replica that has stopped, but only while other nodes have the former program.
    public String whyUnfit() {
        return earlySender.isEmpty()
                ? ""
                : "a handler of entity %s has sent a message or started a task in a call from before cluster version 6"
                        .formatted(earlySender);
    }

    /// For how long the last timer or delayed item of a type has waited for others.
    public record LateTimers(String type, long seconds) {}

    /// The failed timers of a type.
    ///
    /// @param latest the key and cause of the last failure on this node; empty for none
    public record FailedTimers(String type, long count, String latest) {}
}
