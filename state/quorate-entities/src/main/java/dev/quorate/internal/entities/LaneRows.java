package dev.quorate.internal.entities;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.types.Bytes;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The way of a bounded query to the state of its lane (rule P3). The query may be detached like a
/// handler, and then reads a view of the same rows. Thread-safe.
public final class LaneRows implements Engine.View {
    private final LaneCall call;

    LaneRows(LaneCall call) {
        this.call = call;
    }

    /// Uses other state of the lane than its rows, without running the application's code.
    ///
    /// @return empty if the query has left the lane
    public <T> Optional<T> onLane(Supplier<T> action) {
        return call.onLane(() -> Optional.of(action.get()), Optional.empty());
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return call.get(key);
    }

    @Override
    public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        call.scan(from, to, visitor);
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        call.scanBack(from, to, visitor);
    }

    @Override
    public void close() {
        // the end of the call releases its view
    }
}
