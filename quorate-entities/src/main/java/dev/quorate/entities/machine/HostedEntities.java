package dev.quorate.entities.machine;

import dev.quorate.api.ReserveUser;
import dev.quorate.api.UnknownCommand;
import dev.quorate.backup.ArchiveTick;
import dev.quorate.boundary.UserCode;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.kv.fetch.FetchedRows;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.machine.RowHost;
import dev.quorate.kv.machine.RowMachine;
import dev.quorate.kv.machine.RowStorage;
import dev.quorate.kv.transfer.RowWrites;
import dev.quorate.node.call.EntityHost;
import dev.quorate.node.transaction.SlotAccess;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.QueryProvider;
import dev.quorate.query.ScanOperation;
import dev.quorate.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The entities of one run of a node. Thread-safe.
public final class HostedEntities implements EntityHost, QueryProvider {
    private final Map<String, EntityType> types;
    private final @Nullable RowHost store;
    private final Supplier<RowStorage> opener;
    private final Set<EntityMachine> machines = ConcurrentHashMap.newKeySet();
    private @Nullable RowStorage own;
    private boolean isClosed;

    /// @param store shares its rows; null if the entities have their own
    /// @param opener opens these at their first use, when the node has checked and locked its
    ///   directory
    public HostedEntities(
            Map<String, EntityType> types, @Nullable RowHost store, Supplier<RowStorage> opener) {
        this.types = types;
        this.store = store;
        this.opener = opener;
    }

    private synchronized RowStorage storage() {
        if (isClosed) {
            throw new IllegalStateException("the node of these entities has stopped");
        }
        if (store != null) {
            return store.storage();
        }
        if (own == null) {
            own = opener.get();
        }
        return own;
    }

    @Override
    public EntityMachine open(GroupId group) {
        EntityMachine machine = storage().open(group, this::machine);
        machines.add(machine);
        return machine;
    }

    /// A machine with the programs of this node on other rows.
    public EntityMachine machine(RowMachine.Setup setup) {
        return new EntityMachine(setup, types, store, machines::remove);
    }

    /// Messages that this node could not apply are refused while it leads.
    @Override
    public int versionOf(Bytes command) {
        if (!EntityRequest.isOne(command)) {
            if (store != null) {
                return store.versionOf(command);
            }
            return RowWrites.body(command) == null && ArchiveTick.in(command) == null
                    ? UNKNOWN_VERSION
                    : ClusterFeature.ENTITIES.since();
        }
        try {
            boolean isWrite =
                    EntityRequest.decode(command) instanceof EntityRequest.Call call
                            && new Handlers(types, () -> UserCode.UNREPORTED).of(call).isWrite();
            return isWrite ? ClusterFeature.ENTITIES.since() : UNKNOWN_VERSION;
        } catch (MalformedBytes | UnknownCommand _) {
            return UNKNOWN_VERSION;
        }
    }

    @Override
    public Map<String, Integer> versions() {
        return types.values().stream()
                .collect(Collectors.toMap(EntityType::name, EntityType::version));
    }

    @Override
    public List<QueryFunction<?, ?>> functions() {
        List<QueryFunction<?, ?>> all =
                new ArrayList<>(List.of(EntityQueries.EACH, EntityQueries.SIZES));
        if (store != null) {
            all.addAll(store.functions());
        }
        return all;
    }

    @Override
    public boolean mayChangeThreads() {
        return true;
    }

    /// Nothing tells whether a message adds data, so only the writes of Redis are refused.
    @Override
    public Optional<ReserveUser> reserveUser() {
        return store == null ? Optional.empty() : store.reserveUser();
    }

    @Override
    public List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
        return storage().storedBytes(group, vshards);
    }

    @Override
    public void discard(GroupId group) {
        storage().discard(group);
    }

    @Override
    public void keepOnly(List<GroupId> hosted) {
        storage().keepOnly(hosted);
    }

    @Override
    public Map<String, EntityType> types() {
        return types;
    }

    @Override
    public SlotBytes fetching(String type, String key) {
        return FetchedRows.fetching(EntityName.of(type, key));
    }

    @Override
    public EntityHost.Copy copy(SlotAccess access, UserCode code) {
        return new EntityCopy(new Handlers(types, () -> code), access);
    }

    @Override
    public ScanOperation<?, Bytes, Map.Entry<String, Bytes>> scan() {
        return EntityQueries.EACH;
    }

    @Override
    public SortedMap<String, EntitySize> sizes() {
        SortedMap<String, EntitySize> sum = new TreeMap<>();
        types.keySet().forEach(type -> sum.put(type, new EntitySize(0, 0)));
        machines.forEach(machine -> EntityQueries.sum(sum, machine.sizes()));
        return sum;
    }

    @Override
    public GatherOperation<?, Long, SortedMap<String, EntitySize>> sizesOfGroups() {
        return EntityQueries.SIZES;
    }

    @Override
    public Bytes rowsOf(Bytes piece) {
        return ServiceRows.of(piece, types);
    }

    @Override
    public synchronized void close() {
        if (!isClosed && own != null) {
            own.close();
        }
        isClosed = true;
    }
}
