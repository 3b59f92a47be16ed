package dev.quorate.entities.machine;

import dev.quorate.entities.machine.OutboxLayout.Queue;
import dev.quorate.entities.machine.OutboxLayout.Usage;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.wire.Deferral;
import dev.quorate.entity.wire.TimerFailure;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.keyspace.EntityHead;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.types.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the outboxes in a store. An *item* is a queue, a task, or something that is kept aside.
/// No savepoint covers these rows, so each change follows its handler (rule M1).
record OutboxRows(EntityStore store) {
    Usage usage(EntityName owner) {
        return Usage.in(store.head(OutboxLayout.usageOf(owner)));
    }

    private void put(EntityName row, EntityHead next) {
        store.replace(row, store.head(row), next);
    }

    /// @return the generation before
    private long count(EntityName owner, long items, long bytes, int deletions) {
        EntityName row = OutboxLayout.usageOf(owner);
        EntityHead head = store.head(row);
        Usage old = Usage.in(head);
        store.replace(
                row,
                head,
                new Usage(old.items() + items, old.bytes() + bytes, old.generation() + deletions)
                        .head());
        return old.generation();
    }

    /// Whether the items of a call would exceed the limits of their outbox (rule M9).
    boolean isFull(EntityName owner, Outgoing sent) {
        Usage usage = usage(owner);
        return usage.items() + sent.entries().size() > EntityLimits.OUTBOX_ITEMS
                || usage.bytes() + sent.bytes() > EntityLimits.OUTBOX_BYTES;
    }

    /// Stores what a call has sent, and counts its deletions.
    void add(EntityName owner, Outgoing sent, long micros) {
        if (!sent.entries().isEmpty() || sent.deletions() > 0) {
            long generation = count(owner, sent.entries().size(), sent.bytes(), sent.deletions());
            for (OutboxEntry one : sent.entries()) {
                enqueue(owner, one.with(generation + one.generation(), null), micros);
            }
        }
    }

    /// An operator has removed the entity.
    void deleted(EntityName owner) {
        count(owner, 0, 0, 1);
    }

    /// Stores one message or task, whatever the size of the outbox.
    void add(EntityName owner, OutboxEntry entry, long micros) {
        enqueue(owner, entry, micros);
        count(owner, 1, entry.bytes(), 0);
    }

    private void enqueue(EntityName owner, OutboxEntry entry, long micros) {
        if (entry.isTask()) {
            store.replace(
                    owner.inOutbox(OutboxLayout.TASK + entry.name(), entry.key()),
                    EntityHead.ABSENT,
                    OutboxLayout.headOf(micros, entry.encode()));
            return;
        }
        EntityName name = OutboxLayout.queueOf(owner, EntityName.of(entry.target(), entry.key()));
        EntityHead head = store.head(name);
        Queue queue = Queue.in(head);
        store.replace(
                OutboxLayout.messageOf(name, queue.next()),
                EntityHead.ABSENT,
                OutboxLayout.headOf(Cell.NEVER, entry.encode()));
        store.replace(
                name,
                head,
                new Queue(queue.first(), queue.next() + 1, queue.failure())
                        .head(head.isAbsent() ? micros : head.timerMicros()));
    }

    /// The entry of an item, or the first one of a queue; null if there is none.
    @Nullable OutboxEntry first(EntityName item) {
        EntityHead head = store.head(item);
        return OutboxEntry.in(
                !head.isAbsent() && OutboxLayout.isQueue(item)
                        ? store.head(OutboxLayout.messageOf(item, Queue.in(head).first()))
                        : head);
    }

    /// Removes an entry that [#first] has returned. The rest of a queue is due after all older
    /// items.
    void removeFirst(EntityName item, OutboxEntry entry, long micros) {
        EntityHead head = store.head(item);
        TimerFailure failure = entry.failure();
        if (OutboxLayout.isQueue(item)) {
            Queue queue = Queue.in(head);
            failure = queue.failure();
            put(OutboxLayout.messageOf(item, queue.first()), EntityHead.ABSENT);
            store.replace(
                    item,
                    head,
                    new Queue(queue.first() + 1, queue.next(), null).head(another(head, micros)));
        } else {
            store.replace(item, head, EntityHead.ABSENT);
        }
        if (failure != null) {
            put(OutboxLayout.markOf(item), EntityHead.ABSENT);
        }
        count(item.owner(), -1, -entry.bytes(), 0);
    }

    /// Only another time ends a ticket.
    private static long another(EntityHead item, long micros) {
        return item.timerMicros() == micros && micros != Cell.NEVER ? micros + 1 : micros;
    }

    /// Records a failure of a queue or task that exists, and sets its next attempt (rule M6).
    ///
    /// @param parks whether it waits for an operator instead
    void fail(EntityName item, String cause, boolean parks, long micros) {
        fail(item, cause, parks, Cell.NEVER, micros);
    }

    /// Records a failure that no handler has caused.
    void defer(EntityName item, Deferral deferral, long micros) {
        long latestMicros = micros + deferral.backoffMicrosMax();
        fail(item, deferral.cause(), /* parks= */ false, latestMicros, micros);
    }

    private void fail(
            EntityName item, String cause, boolean parks, long latestMicros, long micros) {
        OutboxEntry entry = Objects.requireNonNull(first(item));
        Queue queue = OutboxLayout.isQueue(item) ? Queue.in(store.head(item)) : null;
        TimerFailure failure =
                TimerFailure.after(
                                queue == null ? entry.failure() : queue.failure(),
                                entry.createdMicros(),
                                micros,
                                cause)
                        .retriedBy(latestMicros);
        long dueMicros = another(store.head(item), parks ? Cell.NEVER : failure.retryMicros());
        put(
                item,
                queue == null
                        ? OutboxLayout.headOf(
                                dueMicros, entry.with(entry.generation(), failure).encode())
                        : new Queue(queue.first(), queue.next(), failure).head(dueMicros));
        mark(item, entry);
    }

    private void mark(EntityName item, OutboxEntry entry) {
        put(OutboxLayout.markOf(item), OutboxLayout.headOf(entry.createdMicros(), Bytes.EMPTY));
    }

    /// Keeps an entry for an operator.
    ///
    /// @param micros no other call in the slot has this time
    void keepAside(EntityName owner, OutboxEntry entry, String cause, long micros) {
        EntityName item = owner.inOutbox(OutboxLayout.ASIDE, Long.toHexString(micros));
        TimerFailure failure = TimerFailure.after(null, entry.createdMicros(), micros, cause);
        put(
                item,
                OutboxLayout.headOf(Cell.NEVER, entry.with(entry.generation(), failure).encode()));
        mark(item, entry);
        count(owner, 1, entry.bytes(), 0);
    }

    /// Whether the sender was deleted since it sent an entry (rule M11).
    boolean isOrphan(EntityName owner, OutboxEntry entry) {
        return entry.generation() != usage(owner).generation();
    }

    /// Makes an item that exists due.
    void retry(EntityName item, long micros) {
        EntityHead head = store.head(item);
        if (item.kind().equals(OutboxLayout.ASIDE)) {
            OutboxEntry entry = Objects.requireNonNull(first(item));
            add(item.owner(), entry.with(usage(item.owner()).generation(), null), micros);
            removeFirst(item, entry, micros);
        } else if (head.timerMicros() > micros) {
            put(item, head.withTimer(micros));
        }
    }
}
