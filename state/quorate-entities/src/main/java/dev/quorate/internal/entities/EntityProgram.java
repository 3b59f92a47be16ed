package dev.quorate.internal.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.machine.RowProgram;
import dev.quorate.internal.service.DetachedKey;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The queries of entities in one group, and the messages and timers that precede its marker.
final class EntityProgram implements RowProgram {
    private final Handlers handlers;
    private final Keyspace keys;
    private final EntityWrites writes;

    private final Supplier<EntityMachine> machine;

    EntityProgram(
            Handlers handlers, TimerNotes notes, Keyspace keys, Supplier<EntityMachine> machine) {
        this.handlers = handlers;
        this.keys = keys;
        this.machine = machine;
        EntityStore store =
                new KeyspaceStore(
                        keys, (name, micros) -> keys.newStamp(name.name(), micros), _ -> null);
        writes = new EntityWrites(handlers, store, Handlers.Place.LOG, notes);
        keys.changes().includeEntities();
    }

    @Override
    public boolean accepts(Bytes request) {
        return EntityRequest.isOne(request);
    }

    @Override
    public Bytes apply(StateMachine.Command command) {
        EntityRequest request = EntityRequest.decode(command.command());
        if (request instanceof EntityRequest.Delete
                || request instanceof EntityRequest.Erase
                || request instanceof EntityRequest.Outbox
                || request instanceof EntityRequest.Fill
                || request instanceof EntityRequest.Patch
                || request instanceof EntityRequest.Transact) {
            return EffectCommands.STALE;
        }
        if (!(request instanceof EntityRequest.Call call)) {
            throw new UnknownCommand("entry " + command.index() + " is no message of an entity");
        }
        return writes.apply(call, command.stampMicros()).encode();
    }

    @Override
    public void fireTimers(long stampMicros, int max) {
        writes.fireTimers(stampMicros, max, () -> keys.entities().due(stampMicros));
    }

    @Override
    public Bytes query(Bytes query, long logMicros, long nowMicros) {
        EntityRequest request = EntityRequest.decode(query);
        Supplier<ReadHandle> entity =
                () -> handlers.open(request, keys.entities().source(), keys.rows(), logMicros);
        return switch (request) {
            case EntityRequest.Call call -> machine.get().read(call, logMicros);
            case EntityRequest.Show show ->
                    Handlers.unlessUnsupported(
                                    () -> EntityJson.of(entity.get(), show.elementsMax()))
                            .encode();
            case EntityRequest.Patch patch ->
                    Handlers.unlessUnsupported(() -> dryRun(patch)).encode();
            case EntityRequest.Follow follow ->
                    keys.changes()
                            .ofEntities()
                            .next(Bytes.utf8(follow.key()), follow.request(), keys.status().index())
                            .encode();
            case EntityRequest.Locate _ -> Bytes.EMPTY;
            case EntityRequest.Delete _,
                    EntityRequest.Erase _,
                    EntityRequest.Outbox _,
                    EntityRequest.Fill _,
                    EntityRequest.Transact _ ->
                    throw new IllegalArgumentException("a change is no query");
        };
    }

    private EntityResult dryRun(EntityRequest.Patch patch) {
        Bytes row = keys.rows().entity(EntityName.of(patch.type(), patch.key()));
        EntityHead head = EntityHead.decode(keys.entities().source().get(row));
        return new EntityResult.Value(MergePatch.of(handlers, patch, head).result().encode());
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return SlotSet.of(EntityRequest.slotOf(command));
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return slotsOf(query);
    }

    /// A later version of a type has the earlier formats, too.
    @Override
    public List<String> backupFormats() {
        List<String> formats = new ArrayList<>(List.of(ExportRequest.ENTITIES));
        List<Service<?, ?, ?>> adapted = new ArrayList<>();
        for (EntityType type : handlers.types().values()) {
            formats.add(type.toString());
            for (int version = 2; version <= type.version(); version++) {
                formats.add(type + " in version " + version);
            }
            Optional.ofNullable(type.adapted()).ifPresent(adapted::add);
        }
        formats.addAll(DetachedKey.backupFormats(adapted));
        return formats;
    }
}
