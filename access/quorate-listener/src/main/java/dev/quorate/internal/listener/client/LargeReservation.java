package dev.quorate.internal.listener.client;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The memory of one large request or reply, from the pool that all of them share. Owned by the
/// connection's event loop.
///
/// Only the first unanswered request of a connection takes it, and only one at a time. So its
/// holder waits for no other reservation, and the pool cannot deadlock.
public final class LargeReservation {
    private final ClientMemory pool;
    private final Executor loop;
    private long bytes;
    private boolean isAsked;
    private boolean isGranted;
    private boolean isReleased;

    /// @param loop runs a task on the event loop, also after the connection was closed
    public LargeReservation(ClientMemory pool, Executor loop) {
        this.pool = pool;
        this.loop = loop;
    }

    /// Asks for the memory, unless that has happened.
    ///
    /// @param granted runs on the event loop if the memory is granted later
    /// @return whether it is granted
    public boolean reserve(long wantedBytes, Runnable granted) {
        if (!isAsked) {
            isAsked = true;
            bytes = wantedBytes;
            isGranted = pool.reserve(wantedBytes, () -> grantedLater(granted));
        }
        return isGranted;
    }

    private void grantedLater(Runnable granted) {
        try {
            loop.execute(() -> {
                if (isReleased) {
                    pool.release(bytes);
                } else {
                    isGranted = true;
                    granted.run();
                }
            });
        } catch (RejectedExecutionException _) {
            // the server is closed, so reservations do not matter any more
        }
    }

    /// Whether the memory is reserved.
    public boolean isGranted() {
        return isGranted;
    }

    /// Returns what exceeds the real need.
    public void shrink(long neededBytes) {
        pool.release(Math.max(0, bytes - neededBytes));
        bytes = Math.min(bytes, neededBytes);
    }

    /// Returns the memory now, or when it is granted.
    public void release() {
        if (isGranted) {
            pool.release(bytes);
        }
        isGranted = false;
        isReleased = true;
    }

    /// Like [#release], from any thread.
    public void releaseLater() {
        try {
            loop.execute(this::release);
        } catch (RejectedExecutionException _) {
            // the server is closed
        }
    }
}
