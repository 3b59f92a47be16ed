package dev.quorate.internal.kv.route;

import dev.quorate.internal.listener.resp.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Orders and retries the commands of one connection per vShard, so that pipelined commands take
/// effect in their order.
///
/// Requests may overtake each other on their way to a log, so only one write request per vShard is
/// in flight. It takes along the writes that wait behind it. A read waits for earlier writes, and a
/// write for earlier reads; consecutive reads run side by side. After a refusal nothing starts
/// until [#retry].
///
/// A transaction waits in the lanes of all its vShards. Commands whose keys are not known share one
/// lane, which is in use only while no other is.
///
/// Not thread-safe.
public final class ShardOrder<C extends ShardOrder.Command> {
    /// The vShards of a command that may use any key.
    public static final List<Integer> ANY = List.of(-1);

    private static final int BATCH_MAX = 256;

    /// Most transactions in one request, which holds the locks of all.
    private static final int MERGED_MAX = 64;

    /// One command of the connection.
    public interface Command {
        /// Its vShards, each once and at least one; or [#ANY].
        List<Integer> vshards();

        /// Whether no other request may be in flight beside it: true for writes.
        boolean isExclusive();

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

    /// Commands that wait until the lanes are empty, because of [#ANY].
    private final ArrayDeque<C> deferred = new ArrayDeque<>(0);

    private boolean isAnyInUse;

    /// For a write to several vShards the next one, until the first is sent. So refused
    /// transactions are retried singly, and fail only because of their own groups.
    private final Map<C, C> following = new HashMap<>();

    private @Nullable C lastSpanning;

    private final class Lane {
        private final int vshard;
        private final ArrayDeque<C> waiting = new ArrayDeque<>(2);

        /// Commands in flight.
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
                    && (running == 0 || !(isWriting || waiting.getFirst().isExclusive()));
        }

        /// The number of commands at its head that are in no other lane.
        int ownCommands() {
            int count = 0;
            for (C command : waiting) {
                if (count == batchMax || command.vshards().size() > 1 || !command.isExclusive()) {
                    break;
                }
                count++;
            }
            return Math.max(1, count);
        }
    }

    public ShardOrder(Sender<C> sender) {
        this.sender = sender;
    }

    /// Queues a command for [#start].
    public void enter(C command) {
        if (deferred.isEmpty() && mayQueue(command)) {
            queue(command);
        } else {
            deferred.add(command);
        }
    }

    private boolean mayQueue(C command) {
        return lanes.isEmpty() || isAnyInUse == usesAny(command);
    }

    private static boolean usesAny(Command command) {
        return command.vshards().getFirst() < 0;
    }

    private void queue(C command) {
        isAnyInUse = usesAny(command);
        for (Integer vshard : command.vshards()) {
            Lane lane = lanes.computeIfAbsent(vshard, Lane::new);
            if (lane.waiting.isEmpty()) {
                ready.add(lane);
            }
            lane.waiting.add(command);
        }
        if (command.isExclusive() && command.vshards().size() > 1) {
            if (lastSpanning != null) {
                following.put(lastSpanning, command);
            }
            lastSpanning = command;
        }
    }

    /// Sends all commands that need not wait.
    public void start() {
        for (Lane lane = ready.poll(); lane != null; lane = ready.poll()) {
            while (lane.mayStart() && isNext(lane.waiting.getFirst())) {
                C first = lane.waiting.getFirst();
                if (first.vshards().size() > 1) {
                    sendSpanning(first);
                } else {
                    for (int sent = sender.send(lane.waiting.iterator(), lane.ownCommands());
                            sent > 0;
                            sent--) {
                        began(lane, lane.waiting.removeFirst());
                    }
                }
            }
            if (lane.running == 0 && lane.waiting.isEmpty()) {
                lanes.remove(lane.vshard, lane);
            }
            while (!deferred.isEmpty() && mayQueue(deferred.getFirst())) {
                queue(deferred.removeFirst());
            }
        }
    }

    private boolean isNext(C command) {
        for (Integer vshard : command.vshards()) {
            Lane lane = lanes.get(vshard);
            if (lane == null || !lane.mayStart() || !command.equals(lane.waiting.getFirst())) {
                return false;
            }
        }
        return true;
    }

    private void sendSpanning(C first) {
        List<C> offered = new ArrayList<>();
        for (C next = first;
                next != null && offered.size() < MERGED_MAX && isNext(next);
                next = following.get(next)) {
            offered.add(next);
            next.vshards().forEach(vshard -> lane(vshard).waiting.removeFirst());
        }
        int sent = sender.send(offered.iterator(), offered.size());
        putBack(offered, sent);
        for (C command : offered.subList(0, sent)) {
            unlink(command);
            for (Integer vshard : command.vshards()) {
                began(lane(vshard), command);
                ready.add(lane(vshard));
            }
        }
    }

    private void began(Lane lane, C command) {
        lane.isWriting = command.isExclusive();
        lane.running++;
    }

    private void unlink(C command) {
        following.remove(command);
        if (command.equals(lastSpanning)) {
            lastSpanning = null;
        }
    }

    /// A request has ended, and its first `replied` commands have their replies.
    public void done(List<C> request, int replied) {
        Lane lane = ended(request, replied);
        lane.wasRefused = false;
        lane.batchMax =
                replied < request.size()
                        ? Math.max(1, replied)
                        : Math.min(BATCH_MAX, lane.batchMax + replied);
    }

    /// A request was refused for a temporary reason, and had no effect.
    public void refused(List<C> request, Reply.Unserved refusal, long nowNanos) {
        Lane lane = ended(request, 0);
        if (!lane.wasRefused) {
            lane.wasRefused = true;
            lane.refusedSinceNanos = nowNanos;
        }
        Set<Integer> suspects = new HashSet<>();
        request.forEach(command -> suspects.addAll(command.vshards()));
        // in the lane for any keys, the next command may need other groups
        int most = usesAny(request.getFirst()) ? request.size() : Integer.MAX_VALUE;
        while (most-- > 0
                && !lane.waiting.isEmpty()
                && lane.waiting.getFirst().vshards().containsAll(suspects)
                && lane.waiting.getFirst().givesUp(refusal, nowNanos - lane.refusedSinceNanos)) {
            C failed = lane.waiting.getFirst();
            unlink(failed);
            for (Integer vshard : failed.vshards()) {
                lane(vshard).waiting.remove(failed);
                ready.add(lane(vshard));
            }
        }
        if (!lane.isHeld && !lane.waiting.isEmpty()) {
            lane.isHeld = true;
            refusing.add(lane);
        }
    }

    /// @return the first lane of the request, which keeps its refusals
    private Lane ended(List<C> request, int replied) {
        for (C command : request) {
            for (Integer vshard : command.vshards()) {
                Lane lane = lane(vshard);
                lane.running--;
                if (ready.peekLast() != lane) {
                    ready.add(lane);
                }
            }
        }
        putBack(request, replied);
        return lane(request.getFirst().vshards().getFirst());
    }

    private void putBack(List<C> commands, int from) {
        for (int i = commands.size() - 1; i >= from; i--) {
            for (Integer vshard : commands.get(i).vshards()) {
                lane(vshard).waiting.addFirst(commands.get(i));
            }
        }
    }

    private Lane lane(Integer vshard) {
        return Objects.requireNonNull(lanes.get(vshard));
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
