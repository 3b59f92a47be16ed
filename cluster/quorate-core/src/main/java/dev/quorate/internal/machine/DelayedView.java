package dev.quorate.internal.machine;

/// A view of a [dev.quorate.api.Viewable] machine that becomes readable only after
/// [dev.quorate.api.Viewable#view] has returned, such as a reader of an index that other threads
/// write. Queries wait for it without a thread.
public interface DelayedView extends AutoCloseable {
    /// Runs the action once, on any thread, when the view is readable or has failed to open.
    void whenReady(Runnable action);

    @Override
    void close();
}
