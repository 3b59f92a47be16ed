package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.LargeReservation;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.internal.listener.remote.RemoteCommand;
import dev.quorate.internal.listener.remote.RemoteReplies;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.RemoteError;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes the commands `Q.*` of one connection, each at once and beside the others. Owned by the
/// connection's event loop.
///
/// A command holds little memory while it runs. A larger reply takes memory from the pool for large
/// replies. If none is free, the reply is dropped, and the command runs again when it has the
/// memory: a write has an id, and so returns its first result.
final class RemoteRequests {
    /// The commands of one connection that run at a time.
    static final int RUNNING_MAX = 1_024;

    private final ClientRegistry clients;
    private final Executor loop;
    private final Function<ClientMemory, LargeReservation> reservations;
    private final Set<Run> running = new LinkedHashSet<>();

    /// The requests whose reply has found no memory. Only the first has asked for it, so that other
    /// connections wait for one reply of this one at most.
    private final ArrayDeque<Run> repeating = new ArrayDeque<>();

    private long busyBytes;

    /// One command until it has its reply.
    private static final class Run {
        final RemoteCommand command;
        final PendingAnswer request;
        final Runnable answered;
        @Nullable CompletableFuture<Reply> attempt;

        /// The size of the reply that was dropped; 0 if none was.
        long droppedBytes;

        Run(RemoteCommand command, PendingAnswer request, Runnable answered) {
            this.command = command;
            this.request = request;
            this.answered = answered;
        }
    }

    /// @param loop runs a task on the event loop, and lets the connection advance after it
    RemoteRequests(
            ClientRegistry clients,
            Executor loop,
            Function<ClientMemory, LargeReservation> reservations) {
        this.clients = clients;
        this.loop = loop;
        this.reservations = reservations;
    }

    /// Sends a command.
    ///
    /// @param answered runs when the request has its reply, perhaps within this call
    void start(RemoteCommand command, PendingAnswer request, Runnable answered) {
        Reply refusal = admit(command, request);
        if (refusal != null) {
            request.answer(refusal);
            answered.run();
            return;
        }
        Run run = new Run(command, request, answered);
        running.add(run);
        send(run);
    }

    /// Refuses a command beyond the limits. A connection that stopped reading instead could not
    /// receive the command that ends a wait.
    private @Nullable Reply admit(RemoteCommand command, PendingAnswer request) {
        Reply revoked = request.revoked();
        if (revoked != null) {
            return revoked;
        }
        if (running.size() >= RUNNING_MAX) {
            return RemoteReplies.error(
                    new RemoteError(
                            RemoteError.Code.LIMIT,
                            "this connection already runs %d commands: wait for replies, or open another one"
                                    .formatted(RUNNING_MAX)));
        }
        if (!command.waits()) {
            busyBytes += request.reservedBytes();
        } else if (clients.waitMemory().reserveSpare(request.reservedBytes(), 1)) {
            request.waits();
        } else {
            return RemoteReplies.error(
                    new RemoteError(
                            RemoteError.Code.TRYAGAIN,
                            "the waits of this node's clients use all the memory that they may"
                                    + " have"));
        }
        return null;
    }

    private void send(Run run) {
        CompletableFuture<Reply> attempt = run.command.start().get();
        run.attempt = attempt;
        run.request.underWay(
                attempt, run.command.waits() || run.command.effect() == RemoteCommand.Effect.READ);
        var _ =
                attempt.whenComplete((reply, failure) ->
                        loop.execute(() ->
                                replied(
                                        run,
                                        failure == null ? reply : RemoteReplies.error(failure))));
    }

    private void replied(Run run, Reply reply) {
        if (!running.contains(run)) {
            return;
        }
        Reply lost = run.command.waits() ? lostRight(run) : null;
        long bytes = Reply.sizeBytes(reply);
        boolean wasApplied =
                run.droppedBytes > 0 && run.command.effect() == RemoteCommand.Effect.WRITE;
        if (lost != null) {
            finish(run, lost);
        } else if (!RemoteReplies.isResult(reply)) {
            finish(run, wasApplied ? unfetched(run) : reply);
        } else if (bytes <= Math.max(RemoteCommand.REPLY_BYTES, run.droppedBytes)) {
            finish(run, reply);
        } else {
            run.droppedBytes = bytes;
            run.request.releaseLarge();
            if (repeating.isEmpty() && reserve(run)) {
                finish(run, reply);
            } else {
                run.attempt = null;
                run.request.forgetAttempts();
                repeating.add(run);
            }
        }
    }

    private static Reply unfetched(Run run) {
        return run.command
                .effect()
                .interrupted(
                        "the write has a result, which this node has dropped for lack of memory");
    }

    /// Asks for the memory of a dropped reply, and returns whether it is granted at once.
    private boolean reserve(Run run) {
        LargeReservation memory = reservations.apply(clients.largeMemory());
        run.request.large(memory);
        return memory.reserve(run.droppedBytes, () -> loop.execute(() -> granted(run)));
    }

    private void granted(Run run) {
        if (repeating.remove(run)) {
            reserveNext();
            repeat(run);
        }
    }

    private void reserveNext() {
        Run next = repeating.peek();
        if (next != null && reserve(next)) {
            loop.execute(() -> granted(next));
        }
    }

    private void repeat(Run run) {
        Reply lost = lostRight(run);
        if (lost == null) {
            send(run);
        } else {
            finish(run, run.command.effect() == RemoteCommand.Effect.WRITE ? unfetched(run) : lost);
        }
    }

    /// The error if the user may not get the reply any more (rule C5); otherwise null.
    private @Nullable Reply lostRight(Run run) {
        if (!clients.users().isRecent()) {
            return run.command
                    .effect()
                    .interrupted("this node cannot confirm users and passwords: try another node");
        }
        Reply revoked = run.request.revoked();
        return revoked == null ? run.command.caller().revoked() : revoked;
    }

    /// Ends the waits whose rights are lost or unconfirmed.
    void checkWaits() {
        endWaits(this::lostRight);
    }

    /// Ends all waits, because the client may be gone.
    void endWaits() {
        endWaits(run -> run.command.effect().interrupted("the client has closed its side"));
    }

    private void endWaits(Function<Run, @Nullable Reply> ending) {
        for (Run run : List.copyOf(running)) {
            Reply reply = run.command.waits() ? ending.apply(run) : null;
            if (reply != null) {
                finish(run, reply);
            }
        }
    }

    private void finish(Run run, Reply reply) {
        running.remove(run);
        release(run);
        if (run.attempt != null) {
            run.attempt.cancel(false);
        }
        if (repeating.contains(run)) {
            boolean hasAsked = run.equals(repeating.peek());
            repeating.remove(run);
            run.request.releaseLarge();
            if (hasAsked) {
                reserveNext();
            }
        }
        run.request.answer(reply);
        run.answered.run();
    }

    private void release(Run run) {
        if (run.command.waits()) {
            clients.waitMemory().release(run.request.reservedBytes());
        } else {
            busyBytes -= run.request.reservedBytes();
        }
    }

    /// The memory that the running commands have reserved, except those that wait.
    long busyBytes() {
        return busyBytes;
    }

    /// The connection has ended. It abandons the requests, which cancels waits and reads.
    void end() {
        running.forEach(this::release);
        running.clear();
        repeating.clear();
    }
}
