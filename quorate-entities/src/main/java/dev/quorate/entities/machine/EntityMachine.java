package dev.quorate.entities.machine;

import dev.quorate.api.Viewable;
import dev.quorate.boundary.UserCode;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.machine.RowHost;
import dev.quorate.kv.machine.RowMachine;
import dev.quorate.kv.machine.RowProgram;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The state machine of one group's entities, and perhaps of Redis keys beside them.
public final class EntityMachine extends RowMachine implements Viewable<FrozenEntities> {
    private final AtomicReference<UserCode> code;
    private final Handlers handlers;
    private final Consumer<EntityMachine> onClose;

    /// Opens the entities of a group.
    ///
    /// @param types by name
    public EntityMachine(RowMachine.Setup setup, Map<String, EntityType> types) {
        this(setup, types, null, _ -> {}, new AtomicReference<>(UserCode.UNREPORTED));
    }

    EntityMachine(
            RowMachine.Setup setup,
            Map<String, EntityType> types,
            @Nullable RowHost store,
            Consumer<EntityMachine> onClose) {
        this(setup, types, store, onClose, new AtomicReference<>(UserCode.UNREPORTED));
    }

    private EntityMachine(
            RowMachine.Setup setup,
            Map<String, EntityType> types,
            @Nullable RowHost store,
            Consumer<EntityMachine> onClose,
            AtomicReference<UserCode> code) {
        super(setup, programs(handlers(types, code), store));
        this.code = code;
        this.onClose = onClose;
        handlers = handlers(types, code);
    }

    private static Handlers handlers(
            Map<String, EntityType> types, AtomicReference<UserCode> code) {
        return new Handlers(types, () -> Objects.requireNonNull(code.get()));
    }

    private static List<Function<Keyspace, RowProgram>> programs(
            Handlers handlers, @Nullable RowHost store) {
        Function<Keyspace, RowProgram> own = keys -> new EntityProgram(handlers, keys);
        return store == null ? List.of(own) : List.of(own, store::program);
    }

    @Override
    public void logTo(BiConsumer<String, Throwable> warnings) {
        code.set(UserCode.of(warnings));
    }

    @Override
    public FrozenEntities view() {
        return new FrozenEntities(handlers, freeze());
    }

    /// Opens an entity for a test, until the next entry.
    public EntityView<Object> inspect(String type, String key, long micros) {
        return handlers.open(
                new EntityRequest.Locate(type, key),
                keys().entities().source(),
                keys().rows(),
                micros);
    }

    /// The stored entities by type. Any thread.
    public SortedMap<String, EntitySize> sizes() {
        return new TreeMap<>(keys().entities().sizes());
    }

    @Override
    public void close() {
        onClose.accept(this);
        super.close();
    }
}
