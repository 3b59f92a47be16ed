package dev.quorate.internal.listener.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Limits the total memory for requests and answers of all clients.
///
/// Before a command starts, its connection reserves room for the answer, and returns the excess
/// when the answer is known. A connection without a reservation stops reading from its client.
/// Reservations are granted in the order of the requests.
///
/// Thread-safe.
public final class ClientMemory {
    private final long bytesMax;
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
    private long usedBytes;

    private record Waiter(long bytes, Runnable granted) {}

    ClientMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Reserves memory now or later. A reservation above the limit is granted when nothing else is
    /// reserved.
    ///
    /// @param granted runs on any thread when the memory is reserved, unless that happens
    ///   immediately
    /// @return whether the memory was reserved immediately
    public synchronized boolean reserve(long bytes, Runnable granted) {
        if (waiting.isEmpty() && fits(bytes)) {
            usedBytes += bytes;
            return true;
        }
        waiting.add(new Waiter(bytes, granted));
        return false;
    }

    /// Changes a reservation to the real size, which may be larger than expected.
    public void adjust(long moreBytes) {
        List<Runnable> served = List.of();
        synchronized (this) {
            usedBytes += moreBytes;
            while (!waiting.isEmpty() && fits(waiting.getFirst().bytes())) {
                Waiter next = waiting.removeFirst();
                usedBytes += next.bytes();
                served = served.isEmpty() ? new ArrayList<>() : served;
                served.add(next.granted());
            }
        }
        served.forEach(Runnable::run);
    }

    public void release(long bytes) {
        adjust(-bytes);
    }

    /// Reserves memory only if at most `1 / divisor` of the limit is in use afterwards.
    public synchronized boolean reserveSpare(long bytes, int divisor) {
        boolean isSpare = waiting.isEmpty() && usedBytes + bytes <= bytesMax / divisor;
        usedBytes += isSpare ? bytes : 0;
        return isSpare;
    }

    /// Exchanges a reservation for a larger one, which is granted before all others. Connections
    /// that kept the old one meanwhile could deadlock.
    ///
    /// @param granted runs on any thread, perhaps within this call
    public void exchange(long heldBytes, long bytes, Runnable granted) {
        synchronized (this) {
            waiting.addFirst(new Waiter(bytes, granted));
        }
        release(heldBytes);
    }

    private boolean fits(long bytes) {
        return usedBytes == 0 || usedBytes + bytes <= bytesMax;
    }

    /// Whether a connection waits for memory.
    public synchronized boolean isShort() {
        return !waiting.isEmpty();
    }

    synchronized long usedBytes() {
        return usedBytes;
    }
}
