package dev.quorate.internal.node.runtime;

import dev.quorate.internal.boundary.CallDetached;
import dev.quorate.internal.lane.LaneWorker;
import dev.quorate.internal.types.GroupTable;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A lane for the workers of many groups, on which a long call holds up only its own group.
///
/// One thread, the owner, calls the workers in the order of their work. A spare thread watches it,
/// and becomes the owner when a call takes long. The former owner finishes that call, returns the
/// worker to the lane, and ends.
///
/// A call counts as long after 5 to 10 ms. A lane takes over from up to 32 long calls at a time,
/// and only for machines that may change threads, as those of the store do. All workers flush at
/// the same times.
///
/// A handler of an entity may never return. Its worker can detach it: the worker then returns to
/// the lane at once, and the thread is left to the handler (rule E13).
///
/// @param <T> one piece of work
final class SharedLane<T> {
    /// The spare thread takes over when it sees the same call twice, at this interval.
    private static final long WATCH_NANOS = 5_000_000;

    /// Intervals without a call after which the spare thread sleeps until the next one.
    private static final int QUIET_WATCHES = 20;

    /// Most long calls at a time; a further one holds up the lane. A stalled disk blocks all
    /// groups.
    private static final int LONG_CALLS_MAX = 32;

    /// Interval at which the workers of long calls are asked to detach them.
    private static final long DETACH_NANOS = 10_000_000;

    /// A busy lane announces its results at this interval.
    private static final long ANNOUNCE_NANOS = 500_000;

    /// Interval of the turns of a lane without workers.
    private static final long EMPTY_NANOS = 1_000_000_000;

    private final String name;
    private final Function<T, GroupId> groupOf;
    private final Function<GroupId, LaneWorker<T>> workers;
    private final Runnable whenAlone;
    private final Runnable announce;
    private final boolean hasSpare;
    private final LaneQueue<T> queue = new LaneQueue<>();
    private final AtomicReference<@Nullable Call> running = new AtomicReference<>();
    private final Queue<Call> returned = new ConcurrentLinkedQueue<>();
    private final AtomicInteger longCalls = new AtomicInteger();
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    private final Signal spare = new Signal();
    private volatile long calls;
    private volatile boolean hasEnded;

    // used by the owner only
    private final GroupTable<Member> members = new GroupTable<>();
    private final ArrayDeque<Member> behind = new ArrayDeque<>();
    private final List<Call> away = new ArrayList<>();
    private long polledNanos = System.nanoTime();
    private final TreeSet<Member> timers = new TreeSet<>(this::byTime);
    private long announcedNanos = System.nanoTime();

    /// A worker, and its state in the lane.
    private final class Member {
        final GroupId group;
        final LaneWorker<T> worker;

        /// The queue that the worker sees; empty between calls.
        final Queue<T> given = new ArrayDeque<>(2);

        final Queue<T> waiting = new ArrayDeque<>(2);
        boolean isAway;
        boolean hasTimer;
        long dueNanos;

        Member(GroupId group) {
            this.group = group;
            worker = workers.apply(group);
        }
    }

    private final class Call {
        final Member member;
        final Moment now = Reactor.now();
        final Thread thread = Thread.currentThread();
        long waitNanos = Long.MAX_VALUE;

        Call(Member member) {
            this.member = member;
        }
    }

    private SharedLane(
            String name,
            Function<T, GroupId> groupOf,
            Function<GroupId, LaneWorker<T>> workers,
            Runnable whenAlone,
            Runnable announce,
            boolean hasSpare) {
        this.hasSpare = hasSpare;
        this.name = name;
        this.groupOf = groupOf;
        this.workers = workers;
        this.whenAlone = whenAlone;
        this.announce = announce;
    }

    /// Starts the threads.
    ///
    /// @param workers creates the worker of a group, at its first work
    /// @param whenAlone runs between calls, while no worker of the lane runs
    /// @param announce tells the receiver of the results that there are some; runs after a series
    ///   of calls
    /// @param hasSpare false if workers must stay on one thread
    static <T> SharedLane<T> start(
            String name,
            Function<T, GroupId> groupOf,
            Function<GroupId, LaneWorker<T>> workers,
            Runnable whenAlone,
            Runnable announce,
            boolean hasSpare) {
        SharedLane<T> lane =
                new SharedLane<>(name, groupOf, workers, whenAlone, announce, hasSpare);
        lane.spawn(lane::own);
        return lane;
    }

    /// Queues work, which may wait until [#wake].
    void submit(T work) {
        queue.add(work);
    }

    void wake() {
        if (!queue.isEmpty()) {
            queue.nudge();
        }
    }

    /// Ends the lane after the queued work; [#join] waits for it.
    void stop() {
        queue.close();
    }

    void join() {
        // a thread adds its successor before it ends
        for (Thread thread = threads.peek(); thread != null; thread = threads.peek()) {
            // the thread of a detached call is removed meanwhile
            if (Threads.join(thread, Duration.ofNanos(DETACH_NANOS))) {
                threads.remove(thread);
            }
        }
    }

    private void spawn(Runnable task) {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread.Builder.OfPlatform builder =
                Thread.ofPlatform().name(name).stackSize(Lane.STACK_BYTES);
        // a detached handler must not keep the JVM from ending
        threads.add((hasSpare ? builder.daemon() : builder).start(task));
    }

    private void own() {
        boolean isOwner = true;
        try {
            if (hasSpare) {
                spawn(this::watch);
            }
            while (isOwner && !isDrained()) {
                isOwner = turn();
            }
            if (isOwner) {
                members.forEach(member -> member.worker.close(Reactor.now()));
            }
        } finally {
            if (isOwner) {
                hasEnded = true;
                spare.raise();
            }
        }
    }

    private boolean isDrained() {
        return queue.closed() && queue.isEmpty() && longCalls.get() == 0 && behind.isEmpty();
    }

    /// Makes one call of each kind that is due, or waits.
    ///
    /// @return whether this thread is still the owner
    private boolean turn() {
        for (Call call = returned.poll(); call != null; call = returned.poll()) {
            takeBack(call);
            ended(call);
        }
        long nowNanos = System.nanoTime();
        if (!away.isEmpty() && nowNanos - polledNanos >= DETACH_NANOS) {
            polledNanos = nowNanos;
            detachCalls();
        }
        boolean isTimerDue = !timers.isEmpty() && nowNanos - timers.first().dueNanos >= 0;
        if (isTimerDue || nowNanos - announcedNanos >= ANNOUNCE_NANOS) {
            announcedNanos = nowNanos;
            announce.run();
        }
        if (isTimerDue && !call(timers.first())) {
            return false;
        }
        Member late = behind.poll();
        if (late != null && !late.isAway && !call(late)) {
            return false;
        }
        T work = queue.poll();
        if (work != null) {
            Member member = members.computeIfAbsent(groupOf.apply(work), Member::new);
            member.waiting.add(work);
            if (!member.isAway && member.waiting.size() == 1 && !call(member)) {
                return false;
            }
        }
        if (longCalls.get() == 0) {
            whenAlone.run();
        }
        if (queue.isEmpty() && behind.isEmpty()) {
            announce.run();
            long waitNanos =
                    timers.isEmpty() ? EMPTY_NANOS : timers.first().dueNanos - System.nanoTime();
            queue.await(
                    away.isEmpty() ? waitNanos : Math.min(waitNanos, DETACH_NANOS),
                    () -> returned.isEmpty() && !isDrained());
            announcedNanos = System.nanoTime();
        }
        return true;
    }

    private void takeBack(Call call) {
        away.remove(call);
        longCalls.decrementAndGet();
        call.member.isAway = false;
    }

    private void detachCalls() {
        for (Call call : List.copyOf(away)) {
            if (call.member.worker.detachCall()) {
                threads.remove(call.thread);
                takeBack(call);
                behind.add(call.member);
            }
        }
    }

    /// Calls a worker with its next work, if there is any.
    ///
    /// @return whether this thread is still the owner
    private boolean call(Member member) {
        if (!member.waiting.isEmpty()) {
            member.given.add(member.waiting.remove());
        }
        Call call = new Call(member);
        calls = Math.incrementExact(calls);
        running.set(call);
        spare.raise();
        boolean isOwner = false;
        boolean isDetached = false;
        try {
            do {
                call.waitNanos = member.worker.process(call.now, member.given);
            } while (!member.given.isEmpty());
        } catch (CallDetached _) {
            isDetached = true;
            announce.run();
        } finally {
            if (!isDetached) {
                isOwner = running.compareAndSet(call, null);
                if (!isOwner) {
                    returned.add(call);
                    queue.nudge();
                }
            }
        }
        if (isOwner) {
            ended(call);
        }
        return isOwner;
    }

    private void ended(Call call) {
        Member member = call.member;
        long dueNanos = call.now.nanos() + call.waitNanos;
        if (!member.hasTimer || member.dueNanos != dueNanos) {
            cancelTimer(member);
            member.dueNanos = dueNanos;
            member.hasTimer = call.waitNanos != Long.MAX_VALUE && timers.add(member);
        }
        if (!member.waiting.isEmpty()) {
            behind.add(member);
        }
    }

    private void cancelTimer(Member member) {
        if (member.hasTimer) {
            timers.remove(member);
            member.hasTimer = false;
        }
    }

    private int byTime(Member one, Member other) {
        int order = Long.signum(one.dueNanos - other.dueNanos);
        return order != 0 ? order : one.group.compareTo(other.group);
    }

    /// Runs on the spare thread.
    private void watch() {
        int quiet = 0;
        while (!hasEnded) {
            long before = calls;
            Call seen = running.get();
            if (quiet < QUIET_WATCHES) {
                LockSupport.parkNanos(WATCH_NANOS);
            } else {
                spare.sleep(
                        Long.MAX_VALUE,
                        () -> running.get() == null && calls == before && !hasEnded);
            }
            if (seen != null
                    && quiet == 0
                    && longCalls.get() < LONG_CALLS_MAX
                    && running.compareAndSet(seen, null)) {
                longCalls.incrementAndGet();
                seen.member.isAway = true;
                away.add(seen);
                cancelTimer(seen.member);
                own();
                return;
            }
            quiet = calls == before && running.get() == null ? quiet + 1 : 0;
        }
    }
}
