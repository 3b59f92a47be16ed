package dev.quorate.internal.entities;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The named queues of tasks in a store (rule M14).
///
/// Only the first task of a queue has the row of a task, so only it can run. The others form a
/// doubly linked list of rows that are named by their ids, so each is cancelled in constant time.
/// The row of the queue has the ends of that list, and exists until the last task has ended.
record TaskQueues(EntityStore store) {
    private static final String KIND = "queue";

    /// The ids of the first and the last task that wait; empty for none.
    private record Ends(String first, String last) {}

    private @Nullable Ends endsOf(EntityName owner, String queue) {
        Bytes value = store.head(owner.inOutbox(KIND, queue)).value();
        if (value == null) {
            return null;
        }
        BytesReader in = new BytesReader(value);
        return new Ends(in.text(), in.text());
    }

    private void put(EntityName owner, String queue, Ends ends) {
        put(
                owner.inOutbox(KIND, queue),
                new BytesWriter().text(ends.first()).text(ends.last()).finish());
    }

    /// @param value null to remove the row
    private void put(EntityName row, @Nullable Bytes value) {
        store.replace(
                row,
                store.head(row),
                value == null ? EntityHead.ABSENT : OutboxLayout.headOf(Cell.NEVER, value));
    }

    private OutboxEntry waiting(EntityName owner, String id) {
        return Objects.requireNonNull(OutboxEntry.in(store.head(OutboxLayout.queuedOf(owner, id))));
    }

    /// Changes the links of a task that waits, unless the id is empty.
    private void link(EntityName owner, String id, UnaryOperator<OutboxEntry.Order> change) {
        if (!id.isEmpty()) {
            OutboxEntry task = waiting(owner, id);
            put(OutboxLayout.queuedOf(owner, id), task.with(change.apply(task.order())).encode());
        }
    }

    /// Appends a task to its queue.
    ///
    /// @return whether it is the first one, which the caller stores as due
    boolean append(EntityName owner, OutboxEntry task) {
        String queue = task.order().queue();
        Ends ends = endsOf(owner, queue);
        if (ends == null) {
            put(owner, queue, new Ends("", ""));
            return true;
        }
        link(owner, ends.last(), last -> last.between(last.previous(), task.key()));
        put(
                OutboxLayout.queuedOf(owner, task.key()),
                task.with(task.order().between(ends.last(), "")).encode());
        put(owner, queue, new Ends(ends.first().isEmpty() ? task.key() : ends.first(), task.key()));
        return false;
    }

    /// Removes a task that waits.
    void remove(EntityName owner, OutboxEntry task) {
        OutboxEntry.Order own = task.order();
        Ends ends = Objects.requireNonNull(endsOf(owner, own.queue()));
        link(owner, own.previous(), before -> before.between(before.previous(), own.next()));
        link(owner, own.next(), behind -> behind.between(own.previous(), behind.next()));
        put(OutboxLayout.queuedOf(owner, task.key()), null);
        put(
                owner,
                own.queue(),
                new Ends(
                        own.previous().isEmpty() ? own.next() : ends.first(),
                        own.next().isEmpty() ? own.previous() : ends.last()));
    }

    /// The first task of a queue has ended.
    ///
    /// @return the next one, which the caller stores as due; null for none
    @Nullable OutboxEntry advance(EntityName owner, String queue) {
        Ends ends = Objects.requireNonNull(endsOf(owner, queue));
        if (ends.first().isEmpty()) {
            put(owner.inOutbox(KIND, queue), null);
            return null;
        }
        OutboxEntry next = waiting(owner, ends.first());
        remove(owner, next);
        return next.with(next.order().between("", ""));
    }
}
