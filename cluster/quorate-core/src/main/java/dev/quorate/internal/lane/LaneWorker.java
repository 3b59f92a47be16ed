package dev.quorate.internal.lane;

import dev.quorate.internal.types.Moment;
import java.util.Queue;

/// Executes the work of one lane. A single caller at a time.
///
/// @param <T> one piece of work
public interface LaneWorker<T> {
    /// Takes work from the queue, executes it and posts the results. May leave work in the queue
    /// for the next call. With an empty queue, does work that is due by itself.
    ///
    /// @param now the time of this call
    /// @return nanoseconds after which the next call is due even if the queue is empty then;
    ///   [Long#MAX_VALUE] for never
    long process(Moment now, Queue<T> queue);

    /// Makes results durable as far as possible and releases resources. The last call.
    void close(Moment now);

    /// Called by another thread during a long [#process], every few milliseconds.
    ///
    /// @return whether that call has left the worker, which may be called again; it then ends with
    ///   [dev.quorate.internal.boundary.CallDetached], if at all
    default boolean detachCall() {
        return false;
    }

    /// Why the lane cannot do its work at present; empty if it can. Any thread.
    default String trouble() {
        return "";
    }
}
