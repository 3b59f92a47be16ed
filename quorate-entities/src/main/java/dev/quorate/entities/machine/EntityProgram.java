package dev.quorate.entities.machine;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.machine.RowProgram;
import dev.quorate.read.ExportRequest;
import dev.quorate.service.DetachedKey;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The log entries and queries of entities in one group.
final class EntityProgram implements RowProgram {
    private final Handlers handlers;
    private final Keyspace keys;
    private final EntityWrites writes;

    EntityProgram(Handlers handlers, Keyspace keys) {
        this.handlers = handlers;
        this.keys = keys;
        writes =
                new EntityWrites(
                        handlers,
                        keys,
                        Handlers.Place.LOG,
                        (name, micros) -> keys.newStamp(name.name(), micros));
        keys.changes().includeEntities();
    }

    @Override
    public boolean accepts(Bytes request) {
        return EntityRequest.isOne(request);
    }

    @Override
    public Bytes apply(StateMachine.Command command) {
        if (!(EntityRequest.decode(command.command()) instanceof EntityRequest.Call call)) {
            throw new UnknownCommand("entry " + command.index() + " is no message of an entity");
        }
        return writes.apply(call, command.stampMicros()).encode();
    }

    @Override
    public void fireTimers(long stampMicros, int max) {
        writes.fireTimers(stampMicros, max);
    }

    @Override
    public Bytes query(Bytes query, long logMicros, long nowMicros) {
        EntityRequest request = EntityRequest.decode(query);
        Supplier<ReadHandle> entity =
                () -> handlers.open(request, keys.entities().source(), keys.rows(), logMicros);
        return switch (request) {
            case EntityRequest.Call call ->
                    Handlers.unlessUnsupported(() ->
                                    handlers.execute(call, entity.get(), Handlers.Place.REPLICA))
                            .encode();
            case EntityRequest.Show show ->
                    Handlers.unlessUnsupported(
                                    () -> EntityJson.of(entity.get(), show.elementsMax()))
                            .encode();
            case EntityRequest.Follow follow ->
                    keys.changes()
                            .ofEntities()
                            .next(Bytes.utf8(follow.key()), follow.request(), keys.status().index())
                            .encode();
            case EntityRequest.Locate _ -> Bytes.EMPTY;
        };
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
