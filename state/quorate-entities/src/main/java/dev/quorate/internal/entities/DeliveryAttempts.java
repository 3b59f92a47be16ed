package dev.quorate.internal.entities;

import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.body.BodyProfile;
import dev.quorate.internal.node.call.body.GroupTransaction;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Runs the transaction that delivers the messages of some queues: as one effect if their senders
/// and targets are in one group (rule G7), and otherwise under locks. Thread-safe.
final class DeliveryAttempts {
    /// Senders wait for a delivery, so its deadline is short. A slow handler gets that of a timer.
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    static final Duration SLOW_DEADLINE = Duration.ofSeconds(30);

    /// After this time, a transaction begins no further message.
    private static final long LOCKED_NANOS = 100_000_000;

    /// The time for which a transaction begins further messages on a lane. The messages of one
    /// sender need a commit for each such time.
    private static final long EFFECT_NANOS = 3_000_000;

    private final OutboxPort port;
    private final Scheduler scheduler;
    private final BodyProfile profile = new BodyProfile(2 * EFFECT_NANOS);

    DeliveryAttempts(OutboxPort port) {
        this.port = port;
        scheduler = port.node.scheduler();
    }

    /// @param isSlow whether the handler of the only queue has exceeded the short deadline
    /// @param runs receives each run under locks, whose handler the caller may have to abandon
    CompletableFuture<MessageDelivery.Result> start(
            List<Ticket> tickets, boolean isSlow, Consumer<MessageDelivery> runs) {
        EntityName first = tickets.getFirst().name();
        int[] slots =
                tickets.stream()
                        .flatMapToInt(one ->
                                IntStream.of(
                                        one.name().slot(),
                                        OutboxLayout.targetOf(one.name()).slot()))
                        .toArray();
        GroupTransaction local =
                isSlow
                        ? null
                        : GroupTransaction.of(
                                port.node,
                                profile,
                                first.owner().name().toByteArray(),
                                SlotSet.of(slots));
        if (local == null) {
            return underLocks(
                    tickets,
                    isSlow ? port.node.minDeadline().lengthen(SLOW_DEADLINE) : DEADLINE,
                    runs);
        }
        CompletableFuture<MessageDelivery.Result> effect =
                local.start(
                        /* id= */ null,
                        EntityEvaluator.DELIVERIES,
                        copy -> asEffect((GroupCopy) copy, tickets),
                        count ->
                                CompletableFuture.completedFuture(
                                        new MessageDelivery.Result(
                                                new BytesReader(count).i32(), Map.of())),
                        _ ->
                                CompletableFuture.failedFuture(
                                        new IllegalStateException("it needs locks")),
                        DEADLINE);
        // A delivery may be repeated after any outcome (rule M3). Only a run under locks shows
        // which handler is slow or fails, so that one gets a whole deadline.
        return effect.exceptionallyCompose(_ -> underLocks(tickets, DEADLINE, runs));
    }

    private Bytes asEffect(GroupCopy copy, List<Ticket> tickets) {
        LongSupplier clock = port.shared.detached().clock;
        long untilNanos = clock.getAsLong() + EFFECT_NANOS;
        MessageDelivery.Result result =
                copy.deliver(
                        port.shared.detached(), tickets, () -> clock.getAsLong() - untilNanos < 0);
        return new BytesWriter().i32(result.tickets()).finish();
    }

    private CompletableFuture<MessageDelivery.Result> underLocks(
            List<Ticket> tickets, Duration deadline, Consumer<MessageDelivery> runs) {
        List<SlotBytes> reads =
                tickets.stream().flatMap(MessageDelivery::firstReads).distinct().toList();
        return port.node
                .runner()
                .run(
                        new TransactionJob<LockedDelivery, MessageDelivery.Result>(
                                TransactionJob.Mode.ALONE,
                                tickets.getFirst().name().slot(),
                                SlotSet.of(reads.stream().mapToInt(SlotBytes::slot).toArray()),
                                reads,
                                access -> new LockedDelivery(port.handlers, access),
                                copy -> {
                                    MessageDelivery run =
                                            new MessageDelivery(
                                                    port.handlers,
                                                    port.shared.timers(),
                                                    port.shared.detached(),
                                                    copy);
                                    runs.accept(run);
                                    return onOwnThread(run, tickets);
                                },
                                deadline));
    }

    private MessageDelivery.Result onOwnThread(MessageDelivery run, List<Ticket> tickets) {
        long untilNanos = scheduler.nanos() + LOCKED_NANOS;
        try {
            return scheduler.join(
                    CompletableFuture.supplyAsync(
                            () -> run.run(tickets, () -> scheduler.nanos() - untilNanos < 0),
                            port::runAlone));
        } catch (CompletionException wrapped) {
            if (wrapped.getCause() instanceof Error error) {
                throw error;
            }
            throw wrapped.getCause() instanceof RuntimeException cause ? cause : wrapped;
        }
    }
}
