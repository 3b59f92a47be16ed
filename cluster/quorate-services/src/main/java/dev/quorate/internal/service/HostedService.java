package dev.quorate.internal.service;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.service.Change;
import dev.quorate.service.ServiceChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One service in one group: its state and its latest changes.
public final class HostedService {
    /// Log time after which an unused [KeyIndex] is dropped.
    private static final long INDEX_MICROS = 30_000_000;

    /// Shortest log time between two warnings about commands that fail in the same line.
    private static final long WARNING_MICROS = 1_000_000;

    /// In the version field of a saved state: a [ServiceTimer] follows.
    private static final int HAS_TIMER = 1 << 31;

    /// In the same field: a program without the service may drop the saved state.
    private static final int UNUSED = 1 << 29;

    private TypedState<?, ?, ?, ?> state;
    private final ServiceTimer timer = new ServiceTimer();
    private final String place;
    private final ParkedKeys parked = new ParkedKeys();
    private KeyHistory history = new KeyHistory(0, ChangeHistory.BYTES_MAX);

    /// The newest [DataVersion] that a log entry has named for this state. Until one has, it keeps
    /// the format of the first logs.
    private int version = ServiceRequest.UNVERSIONED;

    private @Nullable KeyIndex keyIndex;

    // log time of the first command after the index was last used; 0 before that command
    private long indexIdleMicros;

    // whether a move has shown that all nodes understand UNUSED
    private boolean mayMarkUnused;
    private long heapBytes;
    private boolean isMeasured;

    private long silentUntilMicros;
    private long failures;
    private List<StackTraceElement> lastOrigin = List.of();

    public HostedService(TypedState<?, ?, ?, ?> state) {
        this.state = state;
        place = state.place();
    }

    public TypedState<?, ?, ?, ?> state() {
        return state;
    }

    int version() {
        return version;
    }

    Bytes apply(ServiceRequest request, Command entry, UserCode code) {
        String key = request.key();
        long index = entry.index();
        long micros = entry.stampMicros();
        int needed = ServiceRequest.versionOf(entry.command());
        int others = keyIndex == null ? 0 : keyIndex.countOthers(key);
        ServiceAnswer answer =
                state.apply(
                        request,
                        needed,
                        index,
                        micros,
                        code,
                        failure -> {
                            history.recent().add(EventKind.FAILED.ofKey(key, index, micros));
                            report(entry, failure, code);
                        });
        include(needed);
        if (answer instanceof ServiceAnswer.Value(Bytes encoded)) {
            Bytes content = ServiceChange.encode(request.payload(), encoded);
            history.recent().add(new Change(index, micros, Bytes.utf8(key), content));
        }
        indexIdleMicros = indexIdleMicros == 0 ? micros : indexIdleMicros;
        if (keyIndex != null
                && (keyIndex.countOthers(key) != others
                        || micros - indexIdleMicros > INDEX_MICROS)) {
            keyIndex = null;
        }
        touch(key);
        return answer.encode();
    }

    private void report(Command entry, Throwable failure, UserCode code) {
        failures++;
        List<StackTraceElement> origin = Stream.of(failure.getStackTrace()).limit(3).toList();
        if (entry.stampMicros() >= silentUntilMicros || !origin.equals(lastOrigin)) {
            lastOrigin = origin;
            code.accept(
                    "Command of service %s failed and may be applied in part (%d since the last such line): entry %d"
                            .formatted(state.name(), failures, entry.index()),
                    failure);
            silentUntilMicros = entry.stampMicros() + WARNING_MICROS;
            failures = 0;
        }
    }

    // ---- timers ---------------------------------------------------------------------------------

    /// The time that the service asks for; 0 if it throws, so that the next wake stops the timer.
    long wakeAtMicros(UserCode code) {
        return code.call(
                place,
                () -> Math.max(0, state.state().wakeAtMicros()),
                failure -> {
                    UserCode.requireDeterministic(failure);
                    if (!timer.isStopped()) {
                        code.failed("the timer of " + place, failure);
                    }
                    return 0L;
                });
    }

    /// When the leader should append a tick for this service.
    long tickAtMicros(UserCode code) {
        return timer.dueMicros(wakeAtMicros(code));
    }

    /// Wakes the keys that are due and not locked, and returns those that have changed; null if any
    /// may have.
    @Nullable List<String> wakeIfDue(Command entry, SlotSet locked, UserCode code) {
        long stampMicros = entry.stampMicros();
        long askedMicros = wakeAtMicros(code);
        if (askedMicros > stampMicros) {
            timer.reset();
            return List.of();
        }
        // before cluster version 5, a stopped timer only gets no ticks: each entry wakes it
        if (DataVersion.isStrict(version) && timer.dueMicros(askedMicros) > stampMicros) {
            return List.of();
        }
        return code.<@Nullable List<String>>call(
                place,
                () -> wakeAndCheck(entry, locked, code),
                failure -> {
                    UserCode.requireDeterministic(failure);
                    if (failure instanceof UnknownCommand unknown) {
                        throw unknown;
                    }
                    code.failed("the timer of " + place, failure);
                    timer.stalled(stampMicros, /* hasThrown= */ true);
                    keyIndex = null;
                    history.addForAnyKey(EventKind.WOKEN.ofKey(null, entry.index(), stampMicros));
                    return null;
                });
    }

    private @Nullable List<String> wakeAndCheck(Command entry, SlotSet locked, UserCode code) {
        long stampMicros = entry.stampMicros();
        long beforeMicros = state.state().wakeAtMicros();
        // many keys may have one deadline, so their removal is progress, too
        int keysBefore = timer.isStalled() && state.isMovable() ? state.keys().size() : 0;
        List<String> changed = wake(entry.index(), stampMicros, locked);
        long afterMicros = state.state().wakeAtMicros();
        if (ServiceTimer.hasAdvanced(beforeMicros, afterMicros, stampMicros)
                || (keysBefore > 0 && state.keys().size() < keysBefore)) {
            timer.reset();
        } else {
            timer.stalled(stampMicros, /* hasThrown= */ false);
        }
        if (timer.isStopped()) {
            code.accept(
                    "Timer of " + place + " stopped",
                    new IllegalStateException(
                            "wake does not advance wakeAtMicros, which is %d at log time %d"
                                    .formatted(afterMicros, stampMicros)));
        }
        return changed;
    }

    private @Nullable List<String> wake(long index, long stampMicros, SlotSet locked) {
        // no transaction uses the keys of a state that is not movable
        if (!locked.isEmpty() && state.isMovable()) {
            park(locked, stampMicros);
            if (state.state().wakeAtMicros() > stampMicros) {
                return List.of();
            }
        }
        Collection<String> due = state.state().keysDue(stampMicros);
        List<String> keys = due == null ? null : List.copyOf(due);
        isMeasured = false;
        state.state().wake(stampMicros);
        if (keyIndex != null) {
            keyIndex.touchAny();
        }
        if (keys == null) {
            history.addForAnyKey(EventKind.WOKEN.ofKey(null, index, stampMicros));
            return null;
        }
        for (String key : keys) {
            history.recent().add(EventKind.WOKEN.ofKey(key, index, stampMicros));
            touch(key);
        }
        return keys;
    }

    // ---- transactions ---------------------------------------------------------------------------

    /// Takes the locked keys that a wake could change out of the state.
    private void park(SlotSet locked, long stampMicros) {
        Collection<String> due = state.state().keysDue(stampMicros);
        List<String> candidates =
                due == null
                        ? locked.vshards().stream()
                                .flatMap(vshard -> keyIndex().keys(vshard).stream())
                                .toList()
                        : List.copyOf(due);
        for (String key : candidates) {
            if (locked.contains(ServiceShards.slotOf(key))) {
                park(key);
            }
        }
    }

    private void park(String key) {
        Bytes saved;
        try {
            saved =
                    DataVersion.isStrict(version)
                            ? state.saveVerified(key)
                            : state.saveLoadable(key);
        } catch (UnloadableState _) {
            return; // no transaction can have a copy of it either
        }
        if (saved != null) {
            replace(key, null);
            parked.put(key, saved);
            include(1);
        }
    }

    /// Returns the parked keys of these slots to the state.
    void unlock(SlotSet slots) {
        if (!parked.isEmpty()) {
            parked.in(slots).forEach(this::replace);
        }
    }

    /// The keys that [#state] lacks, with their saved states.
    SortedMap<String, Bytes> parked() {
        return parked.in(SlotSet.ALL);
    }

    boolean isParked(String key) {
        return parked.get(key) != null;
    }

    /// The state that answers the queries of a key.
    TypedState<?, ?, ?, ?> holderOf(String key) {
        Bytes saved = parked.get(key);
        if (saved == null) {
            return state;
        }
        TypedState<?, ?, ?, ?> holder = state.empty();
        holder.replace(key, saved);
        return holder;
    }

    /// The keys of these slots; looks at all keys.
    List<String> keysIn(SlotSet mask) {
        return Stream.concat(
                        state.keys().stream()
                                .filter(key -> mask.contains(ServiceShards.slotOf(key))),
                        parked.in(mask).keySet().stream())
                .toList();
    }

    /// A state with exactly the keys of these slots, for queries; a copy only if necessary.
    TypedState<?, ?, ?, ?> masked(SlotSet mask) {
        if (!state.isMovable()) {
            return state;
        }
        List<String> foreign = keysIn(SlotSet.ALL.minus(mask));
        if (foreign.isEmpty() && parked.isEmpty()) {
            return state;
        }
        TypedState<?, ?, ?, ?> copy = state.copy(null, Spool::inMemory);
        foreign.forEach(copy::remove);
        parked.in(mask).forEach(copy::replace);
        return copy;
    }

    KeyFetch.Fetched fetch(String key, long index) {
        // a transaction would store back what its copy has lost
        Bytes saved = state.contains(key) ? state.saveVerified(key) : parked.get(key);
        return new KeyFetch.Fetched(version, index, saved);
    }

    /// Stores the keys of a transaction, and reports its commands in the order of their execution.
    ///
    /// @throws UnknownCommand if this version of the program cannot load them
    void store(List<KeyUpdate> updates, long index) {
        List<Change> changes = new ArrayList<>();
        for (KeyUpdate update : updates) {
            raiseVersion(update.version(), "a key of a transaction");
            try {
                replace(update.key(), update.saved());
            } catch (IllegalArgumentException | IllegalStateException failure) {
                throw new UnknownCommand(
                        "a key of service %s in entry %d cannot be loaded: %s"
                                .formatted(state.name(), index, failure.getMessage()));
            }
            Bytes key = Bytes.utf8(update.key());
            for (KeyUpdate.Executed one : update.commands()) {
                changes.add(
                        new Change(
                                index,
                                one.stampMicros(),
                                key,
                                ServiceChange.encode(one.command(), one.answer())));
            }
        }
        changes.sort(Comparator.comparingLong(Change::stampMicros));
        changes.forEach(history.recent()::add);
    }

    // ---- watches --------------------------------------------------------------------------------

    Bytes changes(ChangesQuery query, long applied) {
        @Nullable String key = query.key();
        ChangeReport report =
                history.recent()
                        .after(query.after(), key == null ? null : Bytes.utf8(key), applied);
        return report instanceof ChangeReport.Changes(List<Change> changes, long upTo)
                ? new ChangeReport.Changes(commandsOf(changes), upTo).encode()
                : report.encode();
    }

    /// Unversioned commands have no other events.
    private static List<Change> commandsOf(List<Change> changes) {
        return changes.stream().filter(EventKind::isCommand).toList();
    }

    WatchReply events(WatchQuery query, long applied) {
        @Nullable String key = query.key();
        return key == null
                ? history.nextOfGroup(query.request(), applied, query.wantsEveryWake())
                : history.next(Bytes.utf8(key), query.request(), applied, query.wantsEveryWake());
    }

    // ---- saved states ---------------------------------------------------------------------------

    /// Whether no command has reached this state, so that a program without the service loses
    /// nothing.
    boolean isUnused() {
        return version <= 1
                && parked.isEmpty()
                && commandsOf(history.recent().kept(0)).isEmpty()
                && state.digest(null) == state.empty().digest(null);
    }

    static boolean isMarkedUnused(SavedService saved) {
        BytesReader in = new BytesReader(saved.rest());
        in.i64();
        var _ = ChangeReport.read(in);
        return in.hasMore() && (in.i32() & UNUSED) != 0;
    }

    /// Null if a new instance has the same content.
    @Nullable SavedService save(Supplier<Spool> spools) {
        if (version == ServiceRequest.UNVERSIONED && history.recent().begins() == 0 && isUnused()) {
            return null;
        }
        Bytes rest = saveRest();
        return new SavedService(state.spool(null, spools), rest);
    }

    private Bytes saveRest() {
        BytesWriter out = new BytesWriter().i64(history.recent().begins());
        List<Change> changes = history.recent().kept(0);
        if (version == ServiceRequest.UNVERSIONED) {
            ChangeReport.write(commandsOf(changes), out);
        } else {
            ChangeReport.write(changes, out);
            if (DataVersion.isStrict(version) && timer.isStalled()) {
                timer.write(out.i32(version | HAS_TIMER));
            } else {
                out.i32(mayMarkUnused && isUnused() ? version | UNUSED : version);
            }
            history.writeRest(out);
            parked.write(out);
        }
        return out.finish();
    }

    void load(SavedService saved) {
        BytesReader in = new BytesReader(saved.rest());
        long begins = in.i64();
        List<Change> changes = ChangeReport.read(in);
        if (in.hasMore()) {
            int field = in.i32();
            mayMarkUnused = (field & UNUSED) != 0;
            raiseVersion(field & ~(HAS_TIMER | UNUSED), "the saved state");
            if ((field & HAS_TIMER) != 0) {
                timer.read(in);
            }
            history = KeyHistory.readRest(in, begins, ChangeHistory.BYTES_MAX);
            parked.read(in);
        } else {
            history = new KeyHistory(begins, ChangeHistory.BYTES_MAX);
        }
        in.end();
        changes.forEach(history.recent()::add);
        state.load(saved.content());
    }

    /// Loads a saved state into this empty one, and checks that nothing has changed.
    void loadVerified(SavedService saved, Supplier<Spool> spools) {
        load(saved);
        state.requireSaves(saved.content(), spools);
    }

    /// The size of the state; the last known one if `save` fails.
    long heapBytes(ToLongFunction<@Nullable Object> meter, UserCode code) {
        if (!isMeasured) {
            isMeasured = true;
            heapBytes =
                    code.call(
                            place,
                            () -> meter.applyAsLong(state.state().save()),
                            failure -> {
                                code.failed("save() of " + place, failure);
                                return heapBytes;
                            });
        }
        return heapBytes;
    }

    private void include(int needed) {
        if (!DataVersion.isStrict(version)) {
            state = state.in(needed);
            if (DataVersion.isStrict(needed)) {
                timer.reset(); // until now it has depended on when this replica was loaded
            }
        } else if (DataVersion.clusterVersion(needed) > DataVersion.clusterVersion(version)) {
            state = state.in(needed);
        }
        version = DataVersion.merge(version, needed);
    }

    /// Data of this version follows; see [TypedState#requireVersion].
    void raiseVersion(int needed, String what) {
        state.requireVersion(needed, what);
        include(needed);
    }

    // ---- moves of vShards -----------------------------------------------------------------------

    KeyIndex keyIndex() {
        if (keyIndex == null) {
            keyIndex = new KeyIndex(state::keys);
        }
        indexIdleMicros = 0;
        return keyIndex;
    }

    /// The keys of a vShard, including parked ones.
    SortedSet<String> keysOf(VShardId vshard) {
        SortedSet<String> keys = keyIndex().keys(vshard);
        keys.addAll(parked.in(SlotSet.ofVShards(List.of(vshard))).keySet());
        return keys;
    }

    private void touch(String key) {
        isMeasured = false;
        if (keyIndex != null) {
            keyIndex.touch(key);
            keyIndex = keyIndex.isBloated() ? null : keyIndex;
        }
    }

    KeyHistory.Export exportChanges(VShardId vshard, ShardedStateMachine.Move move) {
        return history.export(vshard, move);
    }

    /// @param isVersionFive whether the move belongs to cluster version 5 or later
    void receiveChanges(Bytes part, Command entry, boolean isVersionFive) {
        mayMarkUnused |= isVersionFive;
        include(1);
        VShardId arriving = history.receive(part, entry.index());
        if (arriving != null) {
            history.recent()
                    .add(EventKind.ARRIVING.ofShard(arriving, entry.index(), entry.stampMicros()));
        }
    }

    /// Replaces the state of a key by that of another group or a transaction; null for none.
    void replace(String key, @Nullable Bytes saved) {
        parked.remove(key);
        state.replace(key, saved);
        touch(key);
    }

    /// Loads a state from a backup into this empty one.
    void loadWhole(Bytes saved) {
        isMeasured = false;
        state.load(saved);
        keyIndex = null;
    }

    void remove(VShardId vshard, Command entry) {
        if (!state.isMovable()) {
            return; // only a restore asks, into an empty state
        }
        unlock(SlotSet.ofVShards(List.of(vshard)));
        keyIndex().keys(vshard).forEach(state::remove);
        keyIndex().clear(vshard);
        isMeasured = false;
        history.removed(vshard, entry.index());
        history.recent().add(EventKind.LEFT.ofShard(vshard, entry.index(), entry.stampMicros()));
    }
}
