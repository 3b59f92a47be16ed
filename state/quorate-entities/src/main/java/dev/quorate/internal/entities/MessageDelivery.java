package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.rows.fetch.FetchedRows;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.RejectedException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of the transaction that delivers the messages of some queues. The copy is consistent
/// after each message, so a failure undoes only that one.
final class MessageDelivery {
    /// The messages of one transaction, and what their handlers may read and write before the last.
    static final int MESSAGES_MAX = 256;

    private static final long BYTES_MAX = 16 << 20;

    /// What a run has done.
    ///
    /// @param tickets how many of them have ended
    /// @param backlogs by the slots of the senders that it has reached
    record Result(int tickets, Map<Integer, DeliveryThrottle.Backlog> backlogs) {}

    /// The rows on which it runs: those that it has locked, or the draft of an effect.
    interface Copy {
        EntityStore store();

        /// The log time for the next message.
        long nextMicros();

        /// Undoes the present message, which has failed.
        void undoMessage();

        /// A message of a sender in this slot has ended.
        default void endMessage(int slot) {}

        /// These rows will be read soon.
        default void prefetch(Stream<EntityName> names) {}
    }

    private final Handlers handlers;
    private final DetachedCalls detached;
    private final Copy copy;
    private final OutboxRows rows;
    private final OutboxWrites writes;
    private final Map<Integer, DeliveryThrottle.Backlog> backlogs = new HashMap<>();
    private int delivered;

    // the handler that runs, and its queue
    private @Nullable LaneCall call;
    private @Nullable EntityName queueOfCall;

    MessageDelivery(Handlers handlers, TimerNotes notes, DetachedCalls detached, Copy copy) {
        this.handlers = handlers;
        this.detached = detached;
        this.copy = copy;
        EntityStore store = copy.store();

        rows = new OutboxRows(store);
        writes = new OutboxWrites(handlers, store, Handlers.Place.DELIVERY, notes);
    }

    /// The rows that a queue with one message usually needs, also for an answer.
    static Stream<SlotBytes> firstReads(Ticket ticket) {
        EntityName queue = ticket.name();
        EntityName target = OutboxLayout.targetOf(queue);
        return Stream.of(
                        queue,
                        OutboxLayout.usageOf(queue.owner()),
                        OutboxLayout.messageOf(queue, OutboxLayout.Queue.in(ticket.head()).first()),
                        target,
                        OutboxLayout.usageOf(target),
                        OutboxLayout.queueOf(/* owner= */ target, /* target= */ queue.owner()))
                .map(FetchedRows::fetching);
    }

    /// Delivers at least one message, and further ones while there is time.
    Result run(List<Ticket> tickets, BooleanSupplier hasTime) {
        BooleanSupplier continues =
                () ->
                        delivered < MESSAGES_MAX
                                && writes.usedBytes() < BYTES_MAX
                                && hasTime.getAsBoolean();
        int ended = 0;
        do {
            Ticket ticket = tickets.get(ended++);
            // otherwise another transaction, or an earlier run of this one, has had the queue
            if (rows.store().head(ticket.name()).timerMicros() == ticket.head().timerMicros()) {
                deliver(ticket.name(), continues);
            }
        } while (ended < tickets.size() && continues.getAsBoolean());
        return new Result(ended, backlogs);
    }

    private void deliver(EntityName name, BooleanSupplier continues) {
        OutboxLayout.Queue queue = OutboxLayout.Queue.in(rows.store().head(name));
        long count = Math.min(queue.size(), MESSAGES_MAX - delivered);
        OutboxLayout.Usage usage = rows.usage(name.owner());
        backlogs.merge(
                name.slot(),
                DeliveryThrottle.Backlog.of(usage),
                BinaryOperator.maxBy(Comparator.naturalOrder()));
        if (count > 1 && usage.bytes() <= BYTES_MAX) {
            copy.prefetch(
                    LongStream.range(queue.first(), queue.first() + count)
                            .mapToObj(number -> OutboxLayout.messageOf(name, number)));
        }
        boolean isDelivered;
        do {
            isDelivered = deliverFirst(name);
            delivered++;
            copy.endMessage(name.slot());
        } while (isDelivered && --count > 0 && continues.getAsBoolean());
    }

    private boolean deliverFirst(EntityName queue) {
        OutboxEntry first = Objects.requireNonNull(rows.first(queue));
        long micros = copy.nextMicros();
        LaneCall.Subject subject =
                new LaneCall.Subject(OutboxLayout.targetOf(queue), handlers.whatOf(first.call()));

        RuntimeException failure = detached.refusal(subject);
        if (failure == null) {
            begin(queue, subject);
            try {
                failure = writes.deliver(queue, first, micros);
            } catch (UnknownCommand | RejectedException later) {
                failure = later;
            } catch (VirtualMachineError | LinkageError ofJvm) {
                failure = Handlers.threw(subject.what(), ofJvm, Handlers.Place.DELIVERY).cause();
            } finally {
                end();
            }
        }
        if (failure != null) {
            copy.undoMessage();
            rows.fail(queue, String.valueOf(failure.getMessage()), micros);
        }
        return failure == null;
    }

    private synchronized void begin(EntityName queue, LaneCall.Subject subject) {
        queueOfCall = queue;
        call = LaneCall.onView(subject, rows.store().source());
    }

    private synchronized void end() {
        LaneCall ended = Objects.requireNonNull(call);
        var _ = ended.end();
        if (ended.isAbandoned()) {
            detached.remove(ended);
        }
        call = null;
    }

    /// Whether a handler runs. Any thread.
    synchronized boolean isRunning() {
        return call != null;
    }

    /// Interrupts a handler that still runs after the transaction has failed. Any thread.
    ///
    /// @return its queue; null for none
    synchronized @Nullable EntityName abandon() {
        if (call == null) {
            return null;
        }
        detached.add(call);
        call.abandon();
        return queueOfCall;
    }
}
