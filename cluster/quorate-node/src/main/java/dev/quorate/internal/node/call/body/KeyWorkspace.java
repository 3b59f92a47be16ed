package dev.quorate.internal.node.call.body;

import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.service.WorkingKey;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The private state of a run: copies of entities or of services' keys, and the buffered commands
/// of a state machine.
public final class KeyWorkspace implements Workspace {
    private final @Nullable SlotAccess access;
    private final Map<Name, WorkingKey> keys = new LinkedHashMap<>();
    private final List<SlotBytes> buffered = new ArrayList<>();
    // one for each write of the present body
    private final List<Runnable> undo = new ArrayList<>();

    private EntityHost.@Nullable Copy entities;
    private int bodies;

    private record Name(String service, String key) {
        int slot() {
            return KeySlot.of(key.getBytes(StandardCharsets.UTF_8));
        }
    }

    public KeyWorkspace(SlotAccess access) {
        this.access = access;
    }

    /// For a run on a leader, which has only entities.
    KeyWorkspace(EntityHost.Copy entities) {
        this.entities = entities;
        access = null;
    }

    public SlotAccess access() {
        return Objects.requireNonNull(access);
    }

    /// Whether the present body shares its locks with an earlier one.
    boolean isShared() {
        return bodies > 1;
    }

    /// The copy of the entities.
    EntityHost.Copy entitiesOf(EntityHost host, UserCode code) {
        if (entities == null) {
            entities = host.copy(access(), code);
        }
        return entities;
    }

    /// The result of an earlier transaction; null for none.
    @Nullable Bytes keptResult(KeptResult place, UserCode code) {
        return switch (place) {
            case KeptResult.InMemory(SessionKey key, int slot) -> access().keptResult(key, slot);
            case KeptResult.InRow row ->
                    entitiesOf(row.host(), code).keptResult(row.scope(), row.once().key());
        };
    }

    /// Keeps a result with the commit.
    void keepResult(KeptResult place, Bytes result, UserCode code) {
        switch (place) {
            case KeptResult.InMemory(SessionKey key, int slot) ->
                    access().keepResult(key, slot, result);
            case KeptResult.InRow row ->
                    entitiesOf(row.host(), code).keepResult(row.scope(), row.once(), result);
        }
    }

    /// Locks and copies a key on first use.
    WorkingKey copyOf(Service<?, ?, ?> service, String key, UserCode code) {
        return keys.computeIfAbsent(
                new Name(service.name(), key),
                name ->
                        new WorkingKey(
                                service,
                                key,
                                access().read(
                                                name.slot(),
                                                WorkingKey.fetching(service.name(), key)),
                                code));
    }

    Bytes apply(WorkingKey copy, Bytes command, int version) {
        Bytes answer = copy.apply(command, version, access().nextMicros());
        undo.add(copy::undo);
        return answer;
    }

    void buffer(int slot, Bytes command) {
        access().lock(SlotSet.of(slot));
        buffered.add(new SlotBytes(slot, command));
        undo.add(buffered::removeLast);
    }

    @Override
    public void savepoint() {
        bodies++;
        undo.clear();
        if (entities != null) {
            entities.savepoint();
        }
    }

    @Override
    public void rollBack() {
        if (entities != null) {
            entities.rollBack();
        }
        while (!undo.isEmpty()) {
            undo.removeLast().run();
        }
    }

    @Override
    public List<SlotBytes> writes() {
        List<SlotBytes> writes = new ArrayList<>();
        keys.forEach((name, copy) -> {
            Bytes update = copy.update();
            if (update != null) {
                writes.add(new SlotBytes(name.slot(), update));
            }
        });
        writes.addAll(buffered);
        if (entities != null) {
            writes.addAll(entities.writes());
        }
        return writes;
    }
}
