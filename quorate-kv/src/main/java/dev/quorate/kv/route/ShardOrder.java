package dev.quorate.kv.route;

import dev.quorate.kv.command.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Orders and retries the commands of one connection per vShard, so that pipelined commands take
/// effect in their order.
///
/// Requests may overtake each other on their way to a log, so only one write request per vShard is
/// in flight. It takes along the writes that wait behind it. A read waits for earlier writes, and a
/// write for earlier reads; consecutive reads run side by side. After a refusal nothing starts
/// until [#retry].
///
/// Not thread-safe.
public final class ShardOrder<C extends ShardOrder.Command> {
    private static final int BATCH_MAX = 256;

    /// One command of the connection.
    public interface Command {
        int vshard();

        boolean isWrite();

        /// Replies with the refusal if the command has waited long enough.
        ///
        /// @param refusedNanos for how long its vShard has refused commands
        /// @return whether it has replied
        boolean givesUp(Reply.Unserved refusal, long refusedNanos);
    }

    /// Sends requests.
    public interface Sender<C> {
        /// Sends one request with the first command and, if it is a write, perhaps the following
        /// ones. [#done] or [#refused] must be called later, but not from within this method.
        ///
        /// @return the number of commands in the request; from 1 to `most`
        int send(Iterator<C> waiting, int most);
    }

    private final Sender<C> sender;
    private final Map<Integer, Lane> lanes = new HashMap<>();
    private final ArrayDeque<Lane> ready = new ArrayDeque<>();
    private final List<Lane> refusing = new ArrayList<>();

    private final class Lane {
        private final int vshard;
        private final ArrayDeque<C> waiting = new ArrayDeque<>(2);
        private int running;
        private boolean isWriting;
        private boolean isHeld;
        private boolean wasRefused;
        private long refusedSinceNanos;

        /// Follows the number of writes that one entry has executed, so that the rest is not logged
        /// again and again.
        private int batchMax = BATCH_MAX;

        Lane(int vshard) {
            this.vshard = vshard;
        }

        boolean mayStart() {
            return !isHeld
                    && !waiting.isEmpty()
                    && (running == 0 || !(isWriting || waiting.getFirst().isWrite()));
        }
    }

    public ShardOrder(Sender<C> sender) {
        this.sender = sender;
    }

    /// Queues a command for [#start].
    public void enter(C command) {
        Lane lane = lanes.computeIfAbsent(command.vshard(), Lane::new);
        if (lane.waiting.isEmpty()) {
            ready.add(lane);
        }
        lane.waiting.add(command);
    }

    /// Sends all commands that need not wait.
    public void start() {
        for (Lane lane = ready.poll(); lane != null; lane = ready.poll()) {
            while (lane.mayStart()) {
                lane.isWriting = lane.waiting.getFirst().isWrite();
                lane.running++;
                for (int sent = sender.send(lane.waiting.iterator(), lane.batchMax);
                        sent > 0;
                        sent--) {
                    lane.waiting.removeFirst();
                }
            }
            if (lane.running == 0 && lane.waiting.isEmpty()) {
                lanes.remove(lane.vshard, lane);
            }
        }
    }

    /// A request has ended, and its first `replied` commands have their replies.
    public void done(List<C> request, int replied) {
        Lane lane = ended(request, replied);
        lane.wasRefused = false;
        lane.batchMax =
                replied < request.size() ? replied : Math.min(BATCH_MAX, lane.batchMax + replied);
    }

    /// A request was refused for a temporary reason, and had no effect.
    public void refused(List<C> request, Reply.Unserved refusal, long nowNanos) {
        Lane lane = ended(request, 0);
        if (!lane.wasRefused) {
            lane.wasRefused = true;
            lane.refusedSinceNanos = nowNanos;
        }
        while (!lane.waiting.isEmpty()
                && lane.waiting.getFirst().givesUp(refusal, nowNanos - lane.refusedSinceNanos)) {
            lane.waiting.removeFirst();
        }
        if (!lane.isHeld && !lane.waiting.isEmpty()) {
            lane.isHeld = true;
            refusing.add(lane);
        }
    }

    private Lane ended(List<C> request, int replied) {
        Lane lane = Objects.requireNonNull(lanes.get(request.getFirst().vshard()));
        lane.running--;
        for (int i = request.size() - 1; i >= replied; i--) {
            lane.waiting.addFirst(request.get(i));
        }
        ready.add(lane);
        return lane;
    }

    /// Whether refused commands wait for [#retry].
    public boolean isRefusing() {
        return !refusing.isEmpty();
    }

    /// Lets the next [#start] send the refused commands again.
    public void retry() {
        refusing.forEach(lane -> lane.isHeld = false);
        ready.addAll(refusing);
        refusing.clear();
    }
}
