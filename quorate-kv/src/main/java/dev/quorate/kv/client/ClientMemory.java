package dev.quorate.kv.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Limits the total memory for requests and answers of all clients.
///
/// Before a command starts, its connection reserves the largest size that the answer may have, and
/// returns the excess when the answer is known. A connection without a reservation stops reading
/// from its client. Reservations are granted in the order of the requests.
///
/// Thread-safe.
public final class ClientMemory {
    private final long bytesMax;
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
    private long usedBytes;
    private long queuedBytes;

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

    /// Adds to the memory of long open transactions, which may have half as much again. It is not
    /// waited for: their clients decide when they end.
    ///
    /// @param ownBytes what this transaction has already; a single one may exceed the limit
    /// @return false if there is no room
    synchronized boolean queue(long bytes, long ownBytes) {
        boolean fits = queuedBytes == ownBytes || queuedBytes + bytes <= bytesMax / 2;
        queuedBytes += fits ? bytes : 0;
        return fits;
    }

    /// Releases memory from [#queue].
    synchronized void dequeue(long bytes) {
        queuedBytes -= bytes;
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
