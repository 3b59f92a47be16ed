package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.resp.Protocol;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A request whose answer is outstanding, with the memory reserved for it. Queued in the order of
/// the requests. Owned by the connection's event loop.
public final class PendingAnswer implements Consumer<WriteTimes> {
    private final ClientMemory memory;
    private final Protocol protocol;
    private final String command;
    private final UnaryOperator<Reply> mapping;
    private final boolean silent;
    private final @Nullable Permit permit;
    private final long requestBytes;
    private final Scheduler scheduler;
    private final long sinceNanos;
    private final List<Bytes> request;
    private final long reservedBytes;
    private long heldBytes;
    private long replyBytes;
    private ReplyLimit limit = ReplyLimit.NONE;
    private long tookNanos;
    private volatile @Nullable WriteTimes times;
    private @Nullable Reply reply;
    private final List<CompletableFuture<Reply>> underWay = new ArrayList<>(1);
    private boolean cancellable;
    private boolean isWait;
    private @Nullable LargeReservation large;
    private @Nullable Runnable whenFirst;

    /// @param request its arguments; empty if it could not be read
    /// @param heldBytes memory reserved for the request and its answer
    public PendingAnswer(
            Scheduler scheduler,
            ClientMemory memory,
            ConnectionContext session,
            List<Bytes> request,
            long requestBytes,
            long heldBytes) {
        this.scheduler = scheduler;
        this.sinceNanos = scheduler.nanos();
        this.request = request;
        this.memory = memory;
        this.protocol = session.protocol();
        this.command = session.command();
        this.mapping = session.takeReplyMapping();
        this.silent = session.isSilent();
        this.permit = session.permit();
        session.permit(null); // an idle connection keeps no request

        this.requestBytes = requestBytes;
        this.heldBytes = heldBytes;
        this.reservedBytes = heldBytes;
    }

    public Protocol protocol() {
        return protocol;
    }

    /// Name of the command; empty if it was refused.
    public String command() {
        return command;
    }

    /// Whether the client does not want the answer.
    public boolean isSilent() {
        return silent;
    }

    /// Whether the client has asked for a wait, so that its duration is not slow.
    public boolean isWait() {
        return isWait;
    }

    /// Makes [#isWait] true.
    public void waits() {
        isWait = true;
    }

    /// See [Permit#refusal].
    public @Nullable Reply revoked() {
        return permit == null ? null : permit.refusal();
    }

    /// The rights that it had when it was planned; null if it needs none.
    public @Nullable Permit permit() {
        return permit;
    }

    /// Total size of the request's arguments.
    public long requestBytes() {
        return requestBytes;
    }

    /// Memory that was reserved at first.
    public long reservedBytes() {
        return reservedBytes;
    }

    /// Size of the answer, once it is known.
    public long replyBytes() {
        return replyBytes;
    }

    /// The reply for which there is memory.
    public ReplyLimit limit() {
        return limit;
    }

    /// Sets [#limit()].
    public void limit(ReplyLimit reserved) {
        limit = reserved;
    }

    /// Memory that is still reserved.
    public long heldBytes() {
        return heldBytes;
    }

    /// The answer; null while the request is executed.
    public @Nullable Reply reply() {
        return reply;
    }

    /// The arguments of the request.
    public List<Bytes> request() {
        return request;
    }

    /// Receives where the time of a write went. Any thread.
    @Override
    public void accept(WriteTimes measured) {
        times = measured;
    }

    /// Where the time went; null if it was not measured.
    @Nullable WriteTimes times() {
        return times;
    }

    /// Time until the answer was known.
    public long tookNanos() {
        return tookNanos;
    }

    public long ageNanos() {
        return scheduler.nanos() - sinceNanos;
    }

    /// The times of the answered command, for a trace.
    public CommandTrace trace(ConnectionContext session, @Nullable GroupId group, boolean failed) {
        long ageNanos = ageNanos();
        return new CommandTrace(
                command,
                Instant.now().minusNanos(ageNanos),
                Duration.ofNanos(tookNanos),
                Duration.ofNanos(ageNanos - tookNanos),
                times,
                group,
                session.remote(),
                failed);
    }

    /// Adds a future on which the answer depends.
    ///
    /// @param isRead whether to cancel the request if the client disconnects; writes are completed
    ///   in any case
    public void underWay(CompletableFuture<Reply> answer, boolean isRead) {
        if (underWay.size() == 1 && underWay.getFirst().isDone()) {
            // replaced by another attempt
            underWay.clear();
        }
        underWay.add(answer);
        cancellable = isRead;
    }

    /// Whether the request has an answer, or was sent to the cluster and waits for one.
    public boolean isSent() {
        return reply != null || (!underWay.isEmpty() && !underWay.getLast().isDone());
    }

    /// The memory for a large request or reply; null if it needs none.
    public @Nullable LargeReservation large() {
        return large;
    }

    /// Makes it a large request, which releases this memory when its answer is sent.
    public void large(LargeReservation reservation) {
        releaseLarge();
        large = reservation;
    }

    /// Releases the memory for a large request or reply.
    public void releaseLarge() {
        if (large != null) {
            large.release();
        }
        large = null;
    }

    /// Forgets the futures that have completed, and with them their replies.
    public void forgetAttempts() {
        underWay.removeIf(CompletableFuture::isDone);
    }

    /// Runs an action once all earlier answers are sent.
    public void whenFirst(Runnable action) {
        whenFirst = action;
    }

    /// All earlier answers are sent.
    public void isFirstNow() {
        Runnable action = whenFirst;
        whenFirst = null;
        if (action != null) {
            action.run();
        }
    }

    /// The reply of a completed future; that of a failed one is unknown.
    public static Reply orUnknown(@Nullable Reply reply, @Nullable Throwable failure) {
        return reply != null ? reply : Reply.Unserved.unknown("the node failed: " + failure);
    }

    /// Sets the answer and reduces the reservation to its size.
    public void answer(Reply known) {
        reply = mapping.apply(known);
        tookNanos = ageNanos();
        long bytes = Reply.sizeBytes(known);
        replyBytes = bytes;
        if (large != null && large.isGranted()) {
            large.shrink(bytes);
            bytes = 0;
        }
        memory.adjust(bytes - heldBytes);
        heldBytes = bytes;
    }

    /// The client has disconnected: releases the memory once the request has ended.
    public void abandon() {
        if (cancellable) {
            underWay.forEach(answer -> answer.cancel(false));
        }
        var _ =
                CompletableFuture.allOf(underWay.toArray(CompletableFuture[]::new))
                        .whenComplete((_, _) -> {
                            memory.release(heldBytes);
                            if (large != null) {
                                large.releaseLater();
                            }
                        });
    }
}
