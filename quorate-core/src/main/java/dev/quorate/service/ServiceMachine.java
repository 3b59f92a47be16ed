package dev.quorate.service;

import dev.quorate.api.LockedSlots;
import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.boundary.UserCode;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.Hash64;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The state machine of a group that hosts services. It keeps everything in memory; the node saves
/// it ([dev.quorate.lane.StateStore]).
final class ServiceMachine implements TransactionalStateMachine, MaskedReader {
    private static final int FORMAT = 1;
    private static final int PIECE_BYTES = 1 << 16;

    /// The first byte of [#transacting], which is not in logs.
    private static final byte STEP = (byte) 0xFC;

    private final Collection<Service<?, ?, ?>> hosted;
    private final TreeMap<String, HostedService> services = new TreeMap<>();

    /// Saved states of services that this program does not host: kept for when it does again.
    private final TreeMap<String, Bytes> others = new TreeMap<>();

    private final Map<Bytes, Bytes> remembered = new LinkedHashMap<>();
    private final ServiceShards shards = new ServiceShards(services);
    private UserCode code = UserCode.UNREPORTED;
    private LockedSlots locks = new LockedSlots(List.of());

    ServiceMachine(Collection<Service<?, ?, ?>> hosted) {
        this.hosted = hosted;
        begin();
    }

    /// Replaces all state by empty states.
    private void begin() {
        hosted.forEach(service -> services.put(service.name(), service.create()));
        others.clear();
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
            Bytes result = Bytes.EMPTY;
            if (command.command().isEmpty()) {
                if (!isInSnapshot()) {
                    wake(command);
                }
            } else if (command.command().at(0) == STEP) {
                step(command);
            } else if (ServiceShards.isCommand(command.command())) {
                shards.execute(command, remembered);
            } else {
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

    /// Includes stopped timers, as older nodes do.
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
        return clusterVersion < ClusterVersion.V5
                ? scan()
                : ServiceScan.ofContent(services.values());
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
        return new ServicesExport(hosted, services);
    }

    @Override
    public List<String> backupFormats() {
        return ServicesExport.formats(hosted);
    }

    // ---- saved states ---------------------------------------------------------------------------

    @Override
    public Checkpoint checkpoint() {
        List<Bytes> parts = new ArrayList<>();
        TreeMap<String, Bytes> states = new TreeMap<>(others);
        for (HostedService service : services.values()) {
            String name = service.state().name();
            try {
                states.put(name, service.save());
            } catch (Throwable failure) {
                return new Unwritable(
                        new UnloadableState(
                                "service " + name + " cannot encode its state", failure));
            }
        }
        parts.add(new BytesWriter().u8(FORMAT).i32(states.size()).finish());
        states.forEach((name, state) -> {
            parts.add(new BytesWriter().text(name).i32(state.length()).finish());
            parts.add(state);
        });
        List<Bytes> results = new ArrayList<>(2 * remembered.size());
        remembered.forEach((name, result) -> {
            results.add(name);
            results.add(result);
        });
        return new Frozen(parts, results, hosted, states);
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

    /// The encoded state.
    private static final class Frozen implements Checkpoint {
        private final List<Bytes> parts;
        private final List<Bytes> results;
        private final Collection<Service<?, ?, ?>> hosted;
        private final Map<String, Bytes> states;
        private boolean isVerified;

        /// @param results names and kept results, alternating; encoded off the lane, as there may
        ///   be millions
        /// @param states those of the parts that belong to a service, by its name
        Frozen(
                List<Bytes> parts,
                List<Bytes> results,
                Collection<Service<?, ?, ?>> hosted,
                Map<String, Bytes> states) {
            this.parts = parts;
            this.results = results;
            this.hosted = hosted;
            this.states = states;
        }

        /// Loads each state into a new instance, which is then dropped.
        @Override
        public void verify() {
            for (Service<?, ?, ?> service : hosted) {
                try {
                    service.create()
                            .loadVerified(Objects.requireNonNull(states.get(service.name())));
                } catch (Throwable failure) {
                    throw new UnloadableState(service + " cannot load what it has saved", failure);
                }
            }
            isVerified = true;
        }

        @Override
        public void writeTo(SnapshotWriter out) {
            if (!isVerified) {
                verify(); // a snapshot must not give another replica a different state
            }
            parts.forEach(part -> write(part, out));
            BytesWriter piece = new BytesWriter().i32(results.size() / 2);
            for (Bytes next : results) {
                if (piece.length() >= PIECE_BYTES) {
                    write(piece.finish(), out);
                    piece = new BytesWriter();
                }
                piece.bytes(next);
            }
            write(piece.finish(), out);
        }

        private static void write(Bytes part, SnapshotWriter out) {
            byte[] bytes = part.toByteArray();
            for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
                out.write(bytes, at, Math.min(PIECE_BYTES, bytes.length - at));
            }
        }

        @Override
        public void close() {
            // memory only
        }
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        BytesReader all = new BytesReader(readAll(in));
        int format = all.u8();
        if (format != FORMAT) {
            throw new MalformedBytes("a saved state of services in format " + format);
        }
        begin();
        for (int left = all.count(8); left > 0; left--) {
            String name = all.text();
            Bytes state = all.bytes();
            HostedService service = services.get(name);
            if (service == null) {
                others.put(name, state);
            } else {
                service.load(state);
            }
        }
        for (int left = all.count(8); left > 0; left--) {
            remembered.put(all.bytes(), all.bytes());
        }
        all.end();
        locks = new LockedSlots(remembered());
    }

    private static Bytes readAll(SnapshotReader in) {
        BytesWriter all = new BytesWriter();
        byte[] piece = new byte[PIECE_BYTES];
        for (int read = in.read(piece, 0, piece.length);
                read >= 0;
                read = in.read(piece, 0, piece.length)) {
            all.raw(piece, read);
        }
        return all.finish();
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
        // memory only
    }
}
