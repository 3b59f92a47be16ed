package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.Links;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Frames to be sent to one peer, limited in bytes. Lane 0 has a separate limit, so that votes and
/// heartbeats are not refused because of other traffic.
///
/// Filled by any thread and emptied by one event loop. Space is released only when the carrier has
/// taken the bytes, so a peer that does not read blocks only its own queue.
public final class SendQueue {
    /// Memory overhead per buffer; limits the number of small buffers too.
    public static final int ENTRY_BYTES = 64;

    /// Queued frames of one lane.
    record Waiting(int lane, ByteBuffer frames) {
        int cost() {
            return frames.remaining() + ENTRY_BYTES;
        }
    }

    /// A queue with a byte limit, for one or several lanes.
    private static final class Budget {
        private final ConcurrentLinkedQueue<Waiting> waiting = new ConcurrentLinkedQueue<>();
        private final AtomicLong costBytes = new AtomicLong();
        private final int bytesMax;

        Budget(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        boolean offer(Waiting entry) {
            int cost = entry.cost();
            if (costBytes.addAndGet(cost) > bytesMax) {
                costBytes.addAndGet(-cost);
                return false;
            }
            return waiting.add(entry);
        }
    }

    private final Budget urgent;
    private final Budget others;
    private final AtomicLongArray laneBytes = new AtomicLongArray(Links.LANES);

    /// @param urgentBytesMax limit of lane 0
    /// @param bytesMax limit of all other lanes together
    SendQueue(int urgentBytesMax, int bytesMax) {
        this.urgent = new Budget(urgentBytesMax);
        this.others = new Budget(bytesMax);
    }

    /// Queues frames; false if there is no space.
    boolean offer(int lane, ByteBuffer frames) {
        Waiting entry = new Waiting(lane, frames);
        int cost = entry.cost();
        // must precede the queueing, after which the event loop may release the space
        laneBytes.addAndGet(lane, cost);
        if (budget(lane).offer(entry)) {
            return true;
        }
        laneBytes.addAndGet(lane, -cost);
        return false;
    }

    /// Removes the oldest frames of lane 0, or if there are none, of the other lanes. Returns null
    /// if the queue is empty. The space stays reserved until [#release].
    @Nullable Waiting poll() {
        Waiting first = urgent.waiting.poll();
        return first == null ? others.waiting.poll() : first;
    }

    /// Releases space.
    void release(int lane, int cost) {
        budget(lane).costBytes.addAndGet(-cost);
        laneBytes.addAndGet(lane, -cost);
    }

    /// Drops all queued frames.
    void clear() {
        for (Waiting entry = poll(); entry != null; entry = poll()) {
            release(entry.lane(), entry.cost());
        }
    }

    /// Whether half of the limit that applies to a lane is used.
    boolean isHalfFull(int lane) {
        Budget budget = budget(lane);
        return budget.costBytes.get() >= budget.bytesMax / 2;
    }

    boolean isEmpty() {
        return urgent.waiting.isEmpty() && others.waiting.isEmpty();
    }

    /// Bytes per lane that the carrier has not taken yet.
    List<Long> laneBytes() {
        return LongStream.range(0, Links.LANES)
                .map(lane -> laneBytes.get((int) lane))
                .boxed()
                .toList();
    }

    /// Verifies that a buffer contains whole frames, none of them empty.
    ///
    /// @return number of frames
    /// @throws IllegalArgumentException if it does not; the peer would close the link
    static int requireFrames(ByteBuffer frames) {
        ByteBuffer walk = frames.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        if (!walk.hasRemaining()) {
            throw new IllegalArgumentException("the buffer contains no frame");
        }
        int count = 0;
        while (walk.hasRemaining()) {
            int length = walk.remaining() < Integer.BYTES ? 0 : walk.getInt();
            if (length < 1 || length > Links.FRAME_BYTES_MAX || length > walk.remaining()) {
                throw new IllegalArgumentException(
                        "the buffer does not consist of whole frames of 1 to "
                                + Links.FRAME_BYTES_MAX
                                + " bytes: error "
                                + walk.remaining()
                                + " bytes before its end");
            }
            walk.position(walk.position() + length);
            count++;
        }
        return count;
    }

    private Budget budget(int lane) {
        return lane == 0 ? urgent : others;
    }
}
