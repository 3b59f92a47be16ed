package dev.quorate.internal.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/// The current identity of a running node. Certificates and roots can be replaced without
/// interruption: new handshakes use the new ones immediately, and existing connections are replaced
/// before they are closed. Thread-safe.
public final class LiveIdentity {
    /// Time to replace a connection whose certificate has expired or whose root is no longer
    /// trusted. Connections of revoked peers are closed immediately.
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final AtomicReference<NodeIdentity> current;
    private final Duration grace;
    private final List<Runnable> callbacks = new CopyOnWriteArrayList<>();

    /// Creates a holder with an initial identity.
    public LiveIdentity(NodeIdentity first) {
        this(first, GRACE);
    }

    LiveIdentity(NodeIdentity first, Duration grace) {
        this.current = new AtomicReference<>(first);
        this.grace = grace;
    }

    /// The current identity.
    public NodeIdentity now() {
        return current.get();
    }

    /// Replaces certificate, key or roots.
    ///
    /// @throws IllegalArgumentException if the next identity is another node's
    public void replace(NodeIdentity next) {
        NodeName name = now().name();
        if (!next.name().equals(name)) {
            throw new IllegalArgumentException(
                    next.name().uri()
                            + " cannot replace "
                            + name.uri()
                            + ": it belongs to another node");
        }
        current.set(next);
        callbacks.forEach(Runnable::run);
    }

    /// Adds a callback for replacements. It runs on the replacing thread and must not block.
    void onReplaced(Runnable callback) {
        callbacks.add(callback);
    }

    /// Removes a callback.
    void forget(Runnable callback) {
        callbacks.remove(callback);
    }

    /// Time that a connection may stay open after its certificates became invalid.
    public Duration grace() {
        return grace;
    }
}
