package dev.quorate.internal.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The outboxes of a machine outside a cluster: a test decides when their items go out. It uses the
/// writes of a node. Not thread-safe.
public final class TestedOutbox {
    private final NodeHandlers node;
    private final EntityMachine machine;
    private final Log log;
    private final Handlers handlers;
    private final List<Ticket> tickets = new ArrayList<>();

    /// The log of the machine.
    public interface Log {
        /// A time after all entries.
        long nextMicros();

        /// Appends and applies a command.
        void apply(Bytes command);

        /// Sends a request to the leader.
        EntityResult evaluate(EntityRequest request);

        /// Lets the leader take the items that are due.
        void takeDue();

        /// A handler has failed.
        void failed(Throwable cause);
    }

    /// A stored message or task.
    ///
    /// @param type of the target; for a task, of its entity
    /// @param key the same
    /// @param id of a task, or of a delayed message; otherwise empty
    /// @param dueMicros the time of its row
    /// @param queue of a task; empty for none
    public record Item(
            String type, String key, Object content, String id, long dueMicros, String queue) {}

    TestedOutbox(NodeHandlers node, EntityMachine machine, Log log) {
        this.node = node;
        this.machine = machine;
        this.log = log;
        handlers = node.reportingTo(() -> UserCode.of((_, cause) -> log.failed(cause)));
        node.tasks().learnClasses();
        node.dispatcher().set((_, due) -> tickets.addAll(due));
    }

    /// The rows of all outboxes whose kind begins with a text.
    private List<EntityName> rowsOf(String kind) {
        Keyspace keys = machine.keyspace();
        List<EntityName> found = new ArrayList<>();
        if (keys.entities().sizes().keySet().stream()
                .anyMatch(type -> type.contains(EntityName.OUTBOX + "." + kind))) {
            keys.entities()
                    .source()
                    .scan(
                            keys.rows().entityFrom(0, Bytes.EMPTY),
                            keys.rows().entityFrom(VShardId.COUNT, Bytes.EMPTY),
                            (row, _) -> found.add(Rows.entityOf(row)));
        }
        return found.stream()
                .filter(row -> row.isInOutbox() && row.kind().startsWith(kind))
                .toList();
    }

    private OutboxEntry entryOf(EntityName row) {
        return Objects.requireNonNull(OutboxEntry.in(machine.keyspace().entities().head(row)));
    }

    private List<Item> items(String kind) {
        return rowsOf(kind).stream()
                .sorted(Comparator.comparingLong(row -> entryOf(row).createdMicros()))
                .map(row -> itemOf(row, entryOf(row)))
                .toList();
    }

    private Item itemOf(EntityName row, OutboxEntry entry) {
        EntityName owner = row.owner();
        Object content = handlers.decode(owner, entry);
        long dueMicros = machine.keyspace().entities().head(row).timerMicros();
        return entry.isTask()
                ? new Item(
                        owner.type(),
                        owner.name().toUtf8(),
                        content,
                        entry.key(),
                        dueMicros,
                        entry.order().queue())
                : new Item(
                        entry.target(),
                        entry.key(),
                        content,
                        row.isDelayed() ? row.rest() : "",
                        dueMicros,
                        "");
    }

    /// The messages and tasks that wait for their time, the earliest first.
    public List<Item> delayed() {
        return items(EntityName.DELAYED).stream()
                .sorted(Comparator.comparingLong(Item::dueMicros))
                .toList();
    }

    /// The tasks that wait behind another one, in the order of each queue.
    public List<Item> queued() {
        List<Item> all = new ArrayList<>();
        for (EntityName first : rowsOf(OutboxLayout.QUEUED)) {
            if (entryOf(first).order().previous().isEmpty()) {
                for (String id = first.rest(); !id.isEmpty(); ) {
                    EntityName row = OutboxLayout.queuedOf(first.owner(), id);
                    all.add(itemOf(row, entryOf(row)));
                    id = entryOf(row).order().next();
                }
            }
        }
        return all;
    }

    public List<Item> messages() {
        return items(OutboxLayout.MESSAGE);
    }

    public List<Item> tasks() {
        return items(OutboxLayout.TASK);
    }

    /// The items that fail, or are kept aside.
    public List<OutboxItem> failing() {
        return rowsOf(EntityName.FAILING).stream()
                .flatMap(mark ->
                        OutboxLayout.describe(mark, machine.keyspace().entities()::head).stream())
                .toList();
    }

    /// Runs one transaction for the queue that has been due longest.
    ///
    /// @return false if none is due
    public boolean deliverOne() {
        log.takeDue();
        tickets.removeIf(Ticket::isObsolete);
        Ticket next =
                tickets.stream()
                        .filter(one -> OutboxLayout.isQueue(one.name()))
                        .findFirst()
                        .orElse(null);
        if (next != null) {
            LockedDelivery copy = new LockedDelivery(handlers, new Access());
            var _ =
                    new MessageDelivery(handlers, node.timers(), node.detached(), copy)
                            .run(List.of(next), () -> true);
            copy.writes().forEach(this::commit);
        }
        return next != null;
    }

    private void commit(SlotBytes write) {
        long expected = machine.keyspace().entities().revisions().of(write.slot());
        Revision revision = new Revision(write.slot(), log.nextMicros());
        log.apply(
                new RowEffect(
                                revision,
                                List.of(new RowEffect.Slot(write.slot(), expected, true)),
                                Bytes.EMPTY,
                                List.of(write.content()))
                        .encode(1, Integer.MAX_VALUE)
                        .command());
    }

    /// Ends a task with its result, as a node does.
    ///
    /// @param result null for none
    public void finish(Item task, @Nullable Write<?> result) {
        end(task, TaskAttempt.resultOf(handlers, EntityName.of(task.type(), task.key()), result));
    }

    /// Ends a task with a refusal.
    public void refuse(Item task, Refusal refusal) {
        end(task, TaskAttempt.refusalOf(handlers, EntityName.of(task.type(), task.key()), refusal));
    }

    private void end(Item task, OutboxChange change) {
        rowsOf(OutboxLayout.TASK).stream()
                .filter(row -> entryOf(row).key().equals(task.id()))
                .findFirst()
                .ifPresent(row -> apply(row, 0, change));
    }

    private void apply(EntityName row, long dueMicros, OutboxChange change) {
        EntityResult result = log.evaluate(change.requestFor(row, dueMicros));
        if (!(result instanceof EntityResult.Value) && change.fallback() != null) {
            apply(
                    row,
                    dueMicros,
                    change.fallback()
                            .apply(
                                    result instanceof EntityResult.Failed(EntityException cause)
                                            ? String.valueOf(cause.getMessage())
                                            : "it was refused"));
        }
    }

    /// Makes one attempt at the task that has been due longest, on this thread.
    ///
    /// @param code receives the exception of its handler
    /// @return false if none is due that has a handler
    public boolean runOne(Tasks tasks, UserCode code) {
        log.takeDue();
        tickets.removeIf(Ticket::isObsolete);
        for (Ticket next :
                tickets.stream()
                        .filter(one -> OutboxLayout.isTask(one.name()))
                        .sorted(Comparator.comparingLong(one -> one.head().timerMicros()))
                        .toList()) {
            OutboxEntry entry = entryOf(next.name());
            Object input = handlers.decode(next.name().owner(), entry);
            for (TaskDefinition definition : tasks.byName().values()) {
                if (definition.type().isInstance(input)) {
                    apply(
                            next.name(),
                            next.head().timerMicros(),
                            new TaskAttempt(next, definition, entry)
                                    .run(node.reportingTo(() -> code))
                                    .get());
                    return true;
                }
            }
        }
        return false;
    }

    /// The rows of the machine, which nothing else changes meanwhile.
    private final class Access implements SlotAccess {
        private final long lockedMicros = log.nextMicros();

        @Override
        public List<Bytes> read(List<SlotBytes> queries) {
            return queries.stream().map(one -> readUncached(one.slot(), one.content())).toList();
        }

        @Override
        public Bytes readUncached(int slot, Bytes query) {
            return machine.query(
                    query,
                    new StateMachine.QueryContext(0, lockedMicros, lockedMicros, Long.MAX_VALUE));
        }

        @Override
        public void lock(SlotSet slots) {}

        @Override
        public long stampOf(int slot) {
            return lockedMicros;
        }

        @Override
        public GroupId groupOf(int slot) {
            return new GroupId(1);
        }

        @Override
        public long nextMicros() {
            return log.nextMicros();
        }

        @Override
        public void writeAhead(int slot, Bytes command, Bytes cleanUp) {
            throw new UnsupportedOperationException("a delivery writes only with its commit");
        }

        @Override
        public @Nullable Bytes keptResult(SessionKey id, int slot) {
            return null;
        }

        @Override
        public void keepResult(SessionKey id, int slot, Bytes result) {
            throw new UnsupportedOperationException("a delivery has no result");
        }
    }
}
