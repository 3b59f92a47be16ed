package dev.quorate.internal.views;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A view of a machine, which queries borrow. It is closed when its last holder has released it, or
/// when it is revoked and no thread reads it (rule Q4). Thread-safe.
public final class SharedView {
    private final AutoCloseable view;
    private final Consumer<Throwable> closeFailures;
    private final List<Runnable> holders = new ArrayList<>();
    private int readers;
    private boolean isRevoked;
    private boolean isClosed;

    /// Shares a view; the caller adds the first holder.
    public SharedView(AutoCloseable view, Consumer<Throwable> closeFailures) {
        this.view = view;
        this.closeFailures = closeFailures;
    }

    /// The view. Read it only between [#enter] and [#exit].
    public Object view() {
        return view instanceof ViewHandle handle ? handle.content() : view;
    }

    /// Adds a holder.
    ///
    /// @param onRevoke identifies the holder, and makes its readers stop; must not block
    public synchronized void hold(Runnable onRevoke) {
        holders.add(onRevoke);
    }

    /// Removes a holder.
    public synchronized void release(Runnable onRevoke) {
        holders.remove(onRevoke);
        closeIfUnused();
    }

    /// Begins to read.
    ///
    /// @return false if the view is gone
    public synchronized boolean enter() {
        if (isRevoked || isClosed) {
            return false;
        }
        readers++;
        return true;
    }

    /// Ends what [#enter] has begun.
    public synchronized void exit() {
        readers--;
        closeIfUnused();
    }

    /// Cancels the readers, because the machine closes. It must wait for [#isClosed].
    public synchronized void revoke() {
        if (!isRevoked) {
            isRevoked = true;
            holders.forEach(Runnable::run);
            closeIfUnused();
        }
    }

    /// Whether the view is closed.
    public synchronized boolean isClosed() {
        return isClosed;
    }

    private void closeIfUnused() {
        if (!isClosed && readers == 0 && (isRevoked || holders.isEmpty())) {
            isClosed = true;
            try {
                view.close();
            } catch (Throwable failure) {
                closeFailures.accept(failure);
            }
        }
    }
}
