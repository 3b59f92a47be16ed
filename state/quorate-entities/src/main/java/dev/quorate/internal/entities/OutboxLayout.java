package dev.quorate.internal.entities;

import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.entity.wire.TimerFailure;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rows of an entity's outbox: their names, and the values of those that hold no [OutboxEntry].
/// `docs/formats/entity.md` has the table.
final class OutboxLayout {
    static final String QUEUE = "to.";
    static final String MESSAGE = "message.";
    static final String TASK = EntityName.TASK;
    static final String QUEUED = OutboxItem.QUEUED;
    static final String ASIDE = OutboxItem.ASIDE;

    /// The totals of an outbox. They exist while it has items.
    ///
    /// @param generation grows with each deletion of the entity
    record Usage(long items, long bytes, long generation) {
        static Usage in(EntityHead head) {
            if (head.value() == null) {
                return new Usage(0, 0, 0);
            }
            BytesReader in = new BytesReader(head.value());
            return new Usage(in.i64(), in.i64(), in.i64());
        }

        /// Whether the sender's writes will soon be rejected, or are.
        boolean isAlmostFull() {
            return items > EntityLimits.OUTBOX_ITEMS / 10 * 9
                    || bytes > EntityLimits.OUTBOX_BYTES / 10 * 9;
        }

        EntityHead head() {
            return items == 0
                    ? EntityHead.ABSENT
                    : headOf(
                            Cell.NEVER,
                            new BytesWriter().i64(items).i64(bytes).i64(generation).finish());
        }
    }

    /// The numbers of the messages from one entity to another. It exists while there are any.
    ///
    /// @param failure of the first message; null for none
    record Queue(long first, long next, @Nullable TimerFailure failure) {
        static Queue in(EntityHead head) {
            if (head.value() == null) {
                return new Queue(0, 0, null);
            }
            BytesReader in = new BytesReader(head.value());
            return new Queue(
                    in.i64(), in.i64(), in.hasMore() ? TimerFailure.decode(in.bytes()) : null);
        }

        long size() {
            return next - first;
        }

        EntityHead head(long dueMicros) {
            BytesWriter out = new BytesWriter().i64(first).i64(next);
            return size() == 0
                    ? EntityHead.ABSENT
                    : headOf(
                            dueMicros,
                            (failure == null ? out : out.bytes(failure.encode())).finish());
        }
    }

    private OutboxLayout() {}

    static EntityHead headOf(long micros, Bytes value) {
        return new EntityHead(micros, 1, List.of(), value);
    }

    static EntityName usageOf(EntityName owner) {
        return owner.inOutbox("usage", "");
    }

    /// The row of a task that is due, or waits for a retry.
    static EntityName taskOf(EntityName owner, OutboxEntry task) {
        long keyHash = task.order().keyHash();
        return owner.inOutbox(
                TASK + task.name(),
                keyHash == 0 ? task.key() : task.key() + OutboxIndex.suffixOfKey(keyHash));
    }

    static boolean isTask(EntityName row) {
        return row.kind().startsWith(TASK);
    }

    static EntityName delayedOf(EntityName owner, String id) {
        return owner.inOutbox(EntityName.DELAYED, id);
    }

    /// The row of a task that waits behind another one of its queue.
    static EntityName queuedOf(EntityName owner, String id) {
        return owner.inOutbox(QUEUED, id);
    }

    /// Whether no node can have begun the items of a kind (rule M15).
    static boolean isPending(String kind) {
        return kind.equals(EntityName.DELAYED) || kind.equals(QUEUED);
    }

    static EntityName queueOf(EntityName owner, EntityName target) {
        return owner.inOutbox(QUEUE + target.type(), target.name().toUtf8());
    }

    static boolean isQueue(EntityName row) {
        return row.kind().startsWith(QUEUE);
    }

    static EntityName targetOf(EntityName queue) {
        return EntityName.of(queue.kind().substring(QUEUE.length()), queue.rest());
    }

    static EntityName messageOf(EntityName queue, long number) {
        return queue.owner()
                .inOutbox(
                        MESSAGE + queue.kind().substring(QUEUE.length()),
                        HexFormat.of().toHexDigits(number) + queue.rest());
    }

    /// The row that exists while an item fails. Its time is that of the item's creation.
    static EntityName markOf(EntityName item) {
        return item.owner().inOutbox(EntityName.FAILING, idOf(item));
    }

    static String idOf(EntityName item) {
        return item.kind() + "#" + item.rest();
    }

    /// Whether a kind is that of queues of messages, tasks, or items that are delayed or kept
    /// aside.
    static boolean isItem(String kind) {
        return kind.startsWith(QUEUE)
                || kind.startsWith(TASK)
                || kind.equals(ASIDE)
                || isPending(kind);
    }

    /// The row with an id; null if no item can have it.
    static @Nullable EntityName itemOf(EntityName owner, String id) {
        String[] parts = id.split("#", 2);
        return parts.length == 2 && isItem(parts[0]) && parts[0].indexOf(0) < 0
                ? owner.inOutbox(parts[0], parts[1])
                : null;
    }

    /// The item that a row is, or marks. Empty while its vShard arrives or leaves, and has only
    /// some of its rows.
    static Optional<OutboxItem> describe(EntityName row, Function<EntityName, EntityHead> heads) {
        EntityName item =
                row.kind().equals(EntityName.FAILING)
                        ? Objects.requireNonNull(itemOf(row.owner(), row.rest()))
                        : row;
        EntityHead head = heads.apply(item);
        Queue queue = isQueue(item) ? Queue.in(head) : null;
        OutboxEntry entry =
                OutboxEntry.in(queue == null ? head : heads.apply(messageOf(item, queue.first())));
        if (head.isAbsent() || entry == null) {
            return Optional.empty();
        }
        TimerFailure failure = queue == null ? entry.failure() : queue.failure();
        return Optional.of(
                new OutboxItem(
                        item.owner().type(),
                        item.owner().name().toUtf8(),
                        idOf(item),
                        entry.name(),
                        queue == null ? 1 : queue.size(),
                        entry.createdMicros(),
                        (failure == null ? 0 : failure.attempts()) + entry.progress().unended(),
                        head.timerMicros(),
                        failure == null ? "" : failure.cause(),
                        entry.target()));
    }
}
