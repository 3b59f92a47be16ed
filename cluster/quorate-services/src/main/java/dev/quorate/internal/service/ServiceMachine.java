package dev.quorate.internal.service;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The state machine of a group that hosts services. It keeps everything in memory; the node saves
/// it ([dev.quorate.internal.lane.StateStore]).
public final class ServiceMachine implements TransactionalStateMachine, MaskedReader, ServiceHeap {

    /// The first byte of [#transacting], which is not in logs.
    private static final byte STEP = (byte) 0xFC;

    private final Collection<Service<?, ?, ?>> hosted;
    private final TreeMap<String, HostedService> services = new TreeMap<>();

    /// Saved states of services that this program does not host: kept for when it does again.
    private final TreeMap<String, SavedService> others = new TreeMap<>();

    private final Map<Bytes, Bytes> remembered = new LinkedHashMap<>();
    private final ServiceShards shards = new ServiceShards(services);
    private final boolean isStreamed;
    private Supplier<Spool> spools = Spool::inMemory;
    private long unmeasuredBytes;
    private boolean isClosed;
    private UserCode code = UserCode.UNREPORTED;
    private LockedSlots locks = new LockedSlots(List.of());

    public ServiceMachine(Collection<Service<?, ?, ?>> hosted) {
        this.hosted = hosted;
        begin();
        isStreamed = services.values().stream().allMatch(service -> service.state().isStreamed());
    }

    /// Replaces all state by empty states.
    private void begin() {
        for (Service<?, ?, ?> service : hosted) {
            var state = service.newState().reportingTo((event, cause) -> code.accept(event, cause));
            services.put(service.name(), new HostedService(state));
        }
        others.clear();
        unmeasuredBytes = Integer.MAX_VALUE;
        remembered.clear();
        locks = new LockedSlots(List.of());
    }

    @Override
    public long durableApplied() {
        return 0;
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        return applyFirst(commands, Long.MAX_VALUE);
    }

    @Override
    public List<Bytes> applyFirst(List<Command> commands, long resultBytesMax) {
        long bytes = 0;
        List<Bytes> results = new ArrayList<>(commands.size());
        for (Command command : commands) {
            command.forget().forEach(remembered::remove);
            unmeasuredBytes += 1L + command.command().length();
            Bytes result = Bytes.EMPTY;
            if (command.command().isEmpty()) {
                if (!isInSnapshot()) {
                    wake(command);
                }
            } else if (command.command().at(0) == STEP) {
                step(command);
            } else if (ServiceShards.isCommand(command.command())) {
                shards.execute(command, remembered);
            } else if (!command.command().equals(EffectCommands.MARKER)) {
                result = apply(command);
            }
            code.clearInterrupt("a service");
            Bytes name = command.rememberAs();
            if (name != null) {
                remembered.put(name, result);
            }
            results.add(result);
            bytes += result.length();
            if (bytes >= resultBytesMax) {
                break;
            }
        }
        return results;
    }

    private Bytes apply(Command command) {
        if (KeyUpdate.isOne(command.command())) {
            return new ServiceAnswer.Refused("only a transaction can store a key").encode();
        }
        ServiceRequest request;
        try {
            request = ServiceRequest.decode(command.command());
        } catch (MalformedBytes malformed) {
            throw new UnknownCommand(
                    "entry %d is not a command of a service: %s"
                            .formatted(command.index(), malformed.getMessage()));
        }
        // so that the result does not depend on when the tick comes
        wake(command);
        Bytes answer = target(request.service(), command).apply(request, command, code);
        shards.changed(request.service(), request.key());
        return answer;
    }

    private HostedService target(String name, Command entry) {
        HostedService service = services.get(name);
        if (service == null) {
            throw new UnknownCommand(
                    "entry %d is for service %s, which this node does not host"
                            .formatted(entry.index(), name));
        }
        return service;
    }

    @Override
    public void logTo(BiConsumer<String, Throwable> log) {
        code = UserCode.of(log);
    }

    /// Wakes the services that wait for the log time of this entry.
    private void wake(Command entry) {
        services.forEach((name, service) -> {
            List<String> keys = service.wakeIfDue(entry, locks.slots(), code);
            if (keys == null) {
                shards.changed(name);
            } else {
                keys.forEach(key -> shards.changed(name, key));
            }
        });
    }

    @Override
    public long tickAtMicros() {
        if (isInSnapshot()) {
            return Long.MAX_VALUE;
        }
        long next = Long.MAX_VALUE;
        for (HostedService service : services.values()) {
            next = Math.min(next, service.tickAtMicros(code));
        }
        return next;
    }

    /// Includes stopped timers, which entries before cluster version 5 wake.
    @Override
    public boolean needsTick(long stampMicros) {
        return !isInSnapshot()
                && services.values().stream()
                        .anyMatch(service -> service.wakeAtMicros(code) <= stampMicros);
    }

    @Override
    public boolean limitsTicks() {
        return true;
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        if (GrowthQuery.isOne(query)) {
            GrowthQuery asked = GrowthQuery.decode(query);
            return asked.grows(hosted(ServiceRequest.serviceOf(asked.command())), context, spools)
                    ? GrowthQuery.GROWS
                    : Bytes.EMPTY;
        }
        if (KeyFetch.isOne(query)) {
            return fetch(KeyFetch.decode(query), context.appliedIndex()).encode();
        }
        if (WatchQuery.isOne(query)) {
            WatchQuery asked = WatchQuery.decode(query);
            return hosted(asked.service()).events(asked, context.appliedIndex()).encode();
        }
        if (ChangesQuery.isOne(query)) {
            ChangesQuery asked = ChangesQuery.decode(query);
            return hosted(asked.service()).changes(asked, context.appliedIndex());
        }
        ServiceRequest asked = ServiceRequest.decode(query);
        return hosted(asked.service())
                .holderOf(asked.key())
                .query(asked, ServiceRequest.versionOf(query), code)
                .encode();
    }

    private HostedService hosted(String name) {
        HostedService service = services.get(name);
        if (service == null) {
            throw new IllegalArgumentException("this node does not host service " + name);
        }
        return service;
    }

    @Override
    public List<Remembered> remembered() {
        List<Remembered> all = new ArrayList<>();
        remembered.forEach((name, result) -> all.add(new Remembered(name, result)));
        return all;
    }

    @Override
    public StateScan scan() {
        return new ServiceScan(services.values());
    }

    @Override
    public StateScan scan(int clusterVersion) {
        return ServiceScan.ofContent(services.values());
    }

    /// Changes when a program removes a field or a service, or makes a service movable.
    @Override
    public long stateFormat() {
        long format = 0;
        for (HostedService service : services.values()) {
            TypedState<?, ?, ?, ?> state = service.state();
            format += state.codecs().state().format(state.version());
            if (!state.isMovable() && !service.isUnused()) {
                format += Hash64.of(Bytes.utf8(state.name()));
            }
        }
        return others.isEmpty() ? format : Hash64.of(format, others.size());
    }

    @Override
    public long resultFormat(Bytes command) {
        if (!ServiceRequest.isStrict(command)) {
            return 0;
        }
        HostedService service = services.get(ServiceRequest.serviceOf(command));
        return service == null
                ? 0
                : service.state().codecs().answer().format(service.state().version());
    }

    /// Leaves out the text of a refusal: that of an exception depends on the JVM.
    @Override
    public long digestOf(Bytes command, Bytes result) {
        return ServiceAnswer.decode(result) instanceof ServiceAnswer.Value(Bytes answer)
                ? hosted(ServiceRequest.serviceOf(command)).state().codecs().answer().digest(answer)
                : 0;
    }

    // ---- transactions ---------------------------------------------------------------------------

    @Override
    public SlotSet slotsOf(Bytes command) {
        return ServiceShards.slotsOf(command);
    }

    /// Watches do not wait for locks: they get a transaction's commands when these are stored.
    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return WatchQuery.isOne(query) || ChangesQuery.isOne(query)
                ? SlotSet.NONE
                : ServiceShards.slotsOf(query);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.writeTo(new BytesWriter().u8(STEP)).finish();
    }

    private void step(Command entry) {
        BytesReader in = new BytesReader(entry.command());
        in.u8();
        TransactionStep step = TransactionStep.read(in);
        if (!step.locked().isEmpty()) {
            wake(entry); // keys expire by the time of their lock
        }
        step.keep().forEach(row -> remembered.put(row.name(), row.result()));
        Map<String, List<KeyUpdate>> updates = new TreeMap<>();
        for (Bytes write : step.writes()) {
            if (KeyUpdate.isOne(write)) {
                KeyUpdate update = KeyUpdate.decode(write);
                updates.computeIfAbsent(update.service(), _ -> new ArrayList<>()).add(update);
            }
        }
        updates.forEach((name, keys) -> {
            target(name, entry).store(keys, entry.index());
            keys.forEach(update -> shards.changed(name, update.key()));
        });
        locks.apply(step, entry.stampMicros());
        services.values().forEach(service -> service.unlock(step.unlocked()));
        for (Bytes write : step.writes()) {
            if (!KeyUpdate.isOne(write)) {
                var _ = apply(new Command(entry.index(), entry.stampMicros(), write));
            }
        }
    }

    /// Whether the locks are those of a snapshot or backup, which has all vShards of the group.
    /// Ticks then wait, so that no key needs to be parked.
    private boolean isInSnapshot() {
        return !locks.slots().isEmpty() && locks.slots().isWholeVShards();
    }

    /// Keys are fetched in advance, so a failure must concern only the bodies that use the key.
    private ServiceAnswer fetch(KeyFetch asked, long index) {
        try {
            return new ServiceAnswer.Value(
                    hosted(asked.service()).fetch(asked.key(), index).encode());
        } catch (Throwable failure) {
            code.failed("the copy of a key of service " + asked.service(), failure);
            return new ServiceAnswer.Refused(
                    "the leader of its group cannot copy a key of service %s: %s"
                            .formatted(asked.service(), failure.getMessage()));
        }
    }

    @Override
    public Bytes read(Bytes query, SlotSet mask) {
        SnapshotQuery asked = SnapshotQuery.decode(query);
        return asked.answer(hosted(ServiceRequest.serviceOf(asked.request())), mask, code).encode();
    }

    // ---- moves of vShards -----------------------------------------------------------------------

    /// States of services that this program does not host cannot be divided by key.
    @Override
    public boolean isMovable() {
        return others.isEmpty()
                && services.values().stream().allMatch(service -> service.state().isMovable());
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return ServiceShards.slotsOf(query).vshards();
    }

    @Override
    public Copy copy(VShardId vshard) {
        return shards.copy(vshard);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return ServiceShards.loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return ServiceShards.removing(vshard);
    }

    @Override
    public StateExport openExport() {
        return new ServicesExport(hosted, services, spools);
    }

    @Override
    public List<String> backupFormats() {
        return ServicesExport.formats(hosted);
    }

    // ---- saved states ---------------------------------------------------------------------------

    @Override
    public void spoolTo(Supplier<Spool> source) {
        spools = source;
    }

    @Override
    public long unmeasuredBytes() {
        return unmeasuredBytes;
    }

    @Override
    public Map<String, Long> measure(ToLongFunction<@Nullable Object> meter) {
        unmeasuredBytes = 0;
        Map<String, Long> sizes = new TreeMap<>();
        if (!isClosed) {
            services.forEach((name, service) -> sizes.put(name, service.heapBytes(meter, code)));
        }
        return sizes;
    }

    @Override
    public boolean needsVersionFive() {
        return services.values().stream().anyMatch(one -> DataVersion.isStrict(one.version()));
    }

    /// A codec that does not stream also needs arrays with the encoded state.
    @Override
    public int copiesPerSave() {
        return isStreamed ? 1 : 4;
    }

    @Override
    public Checkpoint checkpoint() {
        SavedServices saved = new SavedServices(hosted, spools);
        saved.states().putAll(others);
        for (HostedService service : services.values()) {
            String name = service.state().name();
            try {
                SavedService state = service.save(spools);
                if (state != null) {
                    saved.states().put(name, state);
                }
            } catch (Throwable failure) {
                saved.close();
                return new Unwritable(
                        new UnloadableState(
                                "service " + name + " cannot encode its state", failure));
            }
        }
        remembered.forEach(saved::addResult);
        return saved;
    }

    /// Fails only the save or snapshot: the replica and its other services continue.
    private record Unwritable(UnloadableState failure) implements Checkpoint {
        @Override
        public void verify() {
            throw failure;
        }

        @Override
        public void writeTo(SnapshotWriter out) {
            throw failure;
        }

        @Override
        public void close() {
            // memory only
        }
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        try (SavedServices saved = new SavedServices(hosted, spools)) {
            saved.readFrom(in);
            begin();
            saved.states().forEach(this::load);
            saved.forEachResult(remembered::put);
        }
        locks = new LockedSlots(remembered());
    }

    private void load(String name, SavedService state) {
        HostedService service = services.get(name);
        if (service != null) {
            service.load(state);
        } else if (!HostedService.isMarkedUnused(state)) {
            others.put(name, state);
        }
    }

    @Override
    public void destroy() {
        begin();
    }

    @Override
    public void flush() {
        // the node saves the state
    }

    @Override
    public void close() {
        isClosed = true;
        unmeasuredBytes = Integer.MAX_VALUE;
    }
}
