package dev.quorate.internal.sim.world;

import dev.quorate.api.NotYet;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.service.ChangeReport;
import dev.quorate.internal.service.ChangedByLoad;
import dev.quorate.internal.service.ChangesQuery;
import dev.quorate.internal.service.OpaqueServices;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the contract of services inside their replicas, so that a failure names its service and
/// key, and records their changes for [dev.quorate.internal.sim.workload.SimWatcher].
public final class ServiceAudit {
    /// A key of a service.
    public record Key(String service, String key) {
        public VShardId vshard() {
            return KeySlot.vshardOfSlot(slot());
        }

        int slot() {
            return KeySlot.of(Bytes.utf8(key).toByteArray());
        }

        @Override
        public String toString() {
            return "key \"%s\" of service %s".formatted(key, service);
        }
    }

    private record Place(GroupId group, long index) {}

    private final Services services;
    private final boolean comparesEveryEntry;
    private final @Nullable Rollout rollout;
    private final Map<Place, Map<String, Bytes>> states = new HashMap<>();
    private final Map<Key, TreeSet<Long>> changes = new HashMap<>();
    private final Set<String> dropping = new HashSet<>();
    private final Map<NodeId, Services> installed = new HashMap<>();
    private boolean machinesAreDurable = true;
    private String finding = "";

    /// @param comparesEveryEntry slow: for a run that is known to fail
    public ServiceAudit(Services services, boolean comparesEveryEntry) {
        this(services, comparesEveryEntry, null);
    }

    /// @param services those of the new program
    /// @param rollout null if all nodes always run that one
    public ServiceAudit(Services services, boolean comparesEveryEntry, @Nullable Rollout rollout) {
        this.rollout = rollout;
        this.services = services;
        this.comparesEveryEntry = comparesEveryEntry;
    }

    public @Nullable Rollout rollout() {
        return rollout;
    }

    /// The services of the newest program.
    public Services services() {
        return services;
    }

    /// What a node hosts now.
    public Services programOf(NodeId node) {
        return rollout == null ? installed.getOrDefault(node, services) : rollout.programOf(node);
    }

    /// Sets what a node hosts from its next start on, without a rollout.
    public void install(NodeId node, Services program) {
        installed.put(node, program);
    }

    /// Makes the machines keep nothing at a flush, like those of real nodes; see
    /// [World#savesStates].
    public void leaveSavingToNodes() {
        machinesAreDurable = false;
    }

    boolean machinesAreDurable() {
        return machinesAreDurable;
    }

    /// Opens a machine of a program.
    ///
    /// @param saved null for an empty one
    TransactionalStateMachine open(Services program, GroupId group, byte @Nullable [] saved) {
        TransactionalStateMachine machine = (TransactionalStateMachine) program.open(group);
        try {
            if (saved != null) {
                machine.restore(0, new ByteArrayInputStream(saved)::read);
            }
        } catch (RuntimeException failure) {
            if (rollout != null) {
                found(
                        "%s cannot load a saved state: %s"
                                .formatted(rollout.nameOf(program), failure.getMessage()));
            }
            throw failure;
        }
        return machine;
    }

    /// The hash by which saved states are compared.
    public long hash(Bytes snapshot) {
        return rollout == null
                ? ApplicationMachine.hash(snapshot)
                : upgradedDigests(snapshot.toByteArray()).hashCode();
    }

    /// Two programs write different bytes, so their states are compared as the new one reads them.
    private Map<String, Bytes> upgradedDigests(byte[] snapshot) {
        try (StateMachine loaded = open(services, new GroupId(1), snapshot)) {
            return digestsOf(Objects.requireNonNull(loaded.scan(ClusterVersion.LATEST)), null);
        }
    }

    private static String describe(Command entry) {
        if (!OpaqueServices.isCommand(entry.command())) {
            return "a timer, move or transaction";
        }
        return "the command " + Rollout.quote(ServiceRequest.decode(entry.command()).payload());
    }

    /// The first violation; empty if there was none. It is not thrown, because a lane would catch
    /// it.
    public String finding() {
        return finding;
    }

    /// The log times of the commands that have changed a key.
    public NavigableSet<Long> changesOf(Key key) {
        return changes.computeIfAbsent(key, _ -> new TreeSet<>());
    }

    /// Whether some group has had more changes of a service than it keeps.
    public boolean hasDroppedChanges(String service) {
        return dropping.contains(service);
    }

    private static boolean hasDropped(StateMachine machine, String service) {
        // a key without changes gives the shortest reply
        Bytes query = new ChangesQuery(service, "\0", 0).encode();
        try {
            return ChangeReport.decode(
                            machine.query(
                                    query, new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE)))
                    instanceof ChangeReport.Compacted;
        } catch (NotYet _) {
            return false;
        }
    }

    void applied(GroupId group, ApplicationMachine machine, Command command, Bytes result) {
        machine.program().versions().keySet().stream()
                .filter(service -> hasDropped(machine, service))
                .forEach(dropping::add);
        if (!result.isEmpty() && ServiceAnswer.decode(result) instanceof ServiceAnswer.Value) {
            ServiceRequest request = ServiceRequest.decode(command.command());
            changesOf(new Key(request.service(), request.key())).add(command.stampMicros());
        }
        if (comparesEveryEntry && finding.isEmpty()) {
            if (rollout != null) {
                requireLoadable(group, machine.snapshot());
            }
            Map<String, Bytes> own =
                    rollout == null ? digests(machine, null) : upgradedDigests(machine.snapshot());
            compare(
                    states.computeIfAbsent(new Place(group, command.index()), _ -> own),
                    own,
                    "differs between replicas after entry %d of %s, %s: %sapply or wake is not deterministic, or a query changes the state"
                            .formatted(
                                    command.index(),
                                    group,
                                    describe(command),
                                    rollout == null
                                            ? ""
                                            : "the two programs apply it differently, "));
        }
    }

    /// The step of a transaction in a command (`docs/formats/service.md`); null for other commands.
    static @Nullable TransactionStep stepIn(Command command) {
        BytesReader in = new BytesReader(command.command());
        return in.hasMore() && in.u8() == 0xFC ? TransactionStep.read(in) : null;
    }

    /// Records the commands of a transaction.
    void stored(TransactionStep step) {
        for (Bytes write : step.writes()) {
            BytesReader in = new BytesReader(write);
            in.u8();
            in.i32();
            Key key = new Key(in.text(), in.text());
            for (int left = in.i32(); left > 0; left--) {
                changesOf(key).add(in.i64());
                in.bytes();
                in.bytes();
            }
        }
    }

    /// Applies a command, and checks that a timer which it fires changes no locked key (rule R26).
    Bytes applyBeside(SlotSet locked, StateMachine machine, Command command) {
        if (locked.isEmpty() || machine.tickAtMicros() > command.stampMicros()) {
            return machine.apply(List.of(command)).getFirst();
        }
        Map<String, Bytes> before = digestsIn(machine, locked);
        Bytes result = machine.apply(List.of(command)).getFirst();
        compare(
                before,
                digestsIn(machine, locked),
                "was woken while it was locked: keysDue() must name every key that wake() changes");
        return result;
    }

    private void requireLoadable(GroupId group, byte[] snapshot) {
        if (rollout != null) {
            rollout.programs().forEach(program -> open(program, group, snapshot).close());
        }
    }

    /// Checks that a saved state loads back equal.
    void saved(GroupId group, ApplicationMachine machine, byte[] snapshot) {
        requireLoadable(group, snapshot);
        try (StateMachine loaded = open(machine.program(), group, snapshot)) {
            compare(
                    digests(machine, null),
                    digests(loaded, null),
                    "differs after save() and load()");
        }
    }

    void unloadable(StateMachine machine, UnloadableState failure) {
        if (failure.getCause() instanceof ChangedByLoad changed) {
            String key = changed.key();
            if (key == null) {
                Map<String, Bytes> live = digests(machine, null);
                live.keySet().removeIf(name -> !name.endsWith(" of service " + changed.service()));
                compare(live, digestsOf(changed.loaded(), null), "differs after save() and load()");
            } else {
                found(new Key(changed.service(), key) + " differs after save(key) and add()");
            }
        }
        found(String.valueOf(failure.getMessage()));
    }

    /// Checks that the keys of a vShard can be added to another state, and removed again.
    void moves(Services program, GroupId group, ShardedStateMachine machine, VShardId vshard) {
        Map<String, Bytes> before = digests(machine, vshard);
        try (ShardedStateMachine target = open(program, group, null);
                ShardedStateMachine.Copy copy = machine.copy(vshard)) {
            Map<String, Bytes> empty = digests(target, vshard);
            target.apply(
                    List.of(
                            new Command(
                                    1,
                                    1,
                                    target.loading(
                                            copy.next(Integer.MAX_VALUE).content(), List.of()))));
            if (empty.isEmpty()) {
                compare(before, digests(target, vshard), "differs after save(key) and add()");
            }
            target.apply(List.of(new Command(2, 2, target.removing(vshard))));
            compare(Map.of(), digests(target, vshard), "is still in keys() after remove(key)");
        } catch (UnloadableState failure) {
            unloadable(machine, failure);
        }
    }

    private void compare(Map<String, Bytes> expected, Map<String, Bytes> actual, String problem) {
        Stream.concat(expected.keySet().stream(), actual.keySet().stream())
                .filter(name -> !Objects.equals(expected.get(name), actual.get(name)))
                .findFirst()
                .ifPresent(name -> found(name + " " + problem));
    }

    /// A node confines a failed timer or assertion to its service, but a test must show it. Other
    /// exceptions of commands and queries reach the model as refusals.
    void failed(String event, Throwable cause) {
        boolean isBug =
                cause instanceof Error
                        || event.toLowerCase(Locale.ROOT).contains("timer of service");
        if (isBug && !event.contains(PlantedBug.SERVICE_PREFIX)) {
            found(event + ": " + cause);
        }
    }

    private void found(String problem) {
        finding = finding.isEmpty() ? problem : finding;
    }

    /// The digests of a machine's keys, or of whole states that are not divided, by description.
    ///
    /// @param only null for all vShards
    private static Map<String, Bytes> digests(StateMachine machine, @Nullable VShardId only) {
        return digestsIn(machine, only == null ? null : SlotSet.ofVShards(List.of(only)));
    }

    private static Map<String, Bytes> digestsIn(StateMachine machine, @Nullable SlotSet only) {
        return digestsOf(Objects.requireNonNull(machine.scan()), only);
    }

    private static Map<String, Bytes> digestsOf(StateScan scan, @Nullable SlotSet only) {
        Map<String, Bytes> digests = new TreeMap<>();
        try (scan) {
            for (StateScan.Row row : scan.next(Integer.MAX_VALUE).rows()) {
                BytesReader in = new BytesReader(row.key());
                Key key = row.vshard() == null ? null : new Key(in.text(), in.text());
                if (only == null || (key != null && only.contains(key.slot()))) {
                    digests.put(
                            key == null
                                    ? "the state of service " + row.key().toUtf8()
                                    : key.toString(),
                            row.value());
                }
            }
        }
        return digests;
    }
}
