package dev.quorate.internal.admin;

import dev.quorate.internal.admin.http.SlowLogDocument;
import dev.quorate.internal.admin.metrics.Metric;
import dev.quorate.internal.node.health.HostFacts;
import java.util.List;
import java.util.Map;

/// What the admin interface shows of a program's listener for clients, such as the store's Redis
/// listener. Called from any thread.
public interface ClientListener {
    /// A program that reports no listener.
    ClientListener NONE = () -> State.NONE;

    /// Whether clients can connect.
    enum State {
        /// The node has no listener.
        NONE,
        /// It opens when the node can serve.
        STARTING,
        OPEN
    }

    /// The present state.
    State state();

    /// `host:port`; empty unless it is open.
    default String address() {
        return "";
    }

    /// Counters for `/v1/status`, by name.
    default Map<String, Long> counters() {
        return Map.of();
    }

    /// The latest slow commands, latest first.
    default List<SlowLogDocument.SlowCommand> slowCommands() {
        return List.of();
    }

    /// The certificates of the program's listeners.
    default List<HostFacts.Expiry> certificates() {
        return List.of();
    }

    /// See [HostFacts.Source#troubles].
    default List<String> troubles() {
        return List.of();
    }

    /// The security settings that should be equal on all nodes.
    default List<HostFacts.Guard> security() {
        return List.of();
    }

    /// How long writes to the program's store have waited in the current series of stalls.
    default long stalledMillis() {
        return 0;
    }

    /// Further metrics. Called once.
    default List<Metric> metrics() {
        return List.of();
    }
}
