package dev.quorate.internal.sim.world;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.service.ServiceHeap;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A state machine of an application, which keeps its state in memory. A flush stores a snapshot,
/// from which the machine continues after a crash.
public final class ApplicationMachine
        implements StoredMachine, TransactionalStateMachine, MaskedReader {
    private final ServiceAudit audit;
    private final GroupId group;
    private Services program;
    private TransactionalStateMachine live;
    private byte @Nullable [] saved;
    private long savedIndex;
    private long appliedIndex;
    private LockedSlots locks;

    public ApplicationMachine(ServiceAudit audit, GroupId group) {
        this(audit, audit.services(), group, null, 0);
    }

    private ApplicationMachine(
            ServiceAudit audit,
            Services program,
            GroupId group,
            byte @Nullable [] saved,
            long savedIndex) {
        this.audit = audit;
        this.group = group;
        this.saved = saved;
        this.savedIndex = savedIndex;
        appliedIndex = savedIndex;
        this.program = program;
        live = audit.open(program, group, saved);
        locks = new LockedSlots(live.remembered());
    }

    /// Whether a transaction or snapshot holds a slot.
    public boolean hasLocks() {
        return !locks.slots().isEmpty();
    }

    /// See [ServiceHeap#measure].
    public Map<String, Long> measure(ToLongFunction<@Nullable Object> meter) {
        return ((ServiceHeap) live).measure(meter);
    }

    Services program() {
        return program;
    }

    @Override
    public void openedOn(NodeId node) {
        Services installed = audit.programOf(node);
        if (!installed.equals(program)) {
            live = audit.open(installed, group, saved);
            program = installed;
        }
    }

    byte[] snapshot() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (Checkpoint state = live.checkpoint()) {
            state.verify();
            state.writeTo(all::write);
        } catch (UnloadableState failure) {
            audit.unloadable(live, failure);
            throw failure;
        }
        return all.toByteArray();
    }

    @Override
    public StoredMachine crashed(Prng random) {
        return copy();
    }

    @Override
    public StoredMachine copy() {
        return new ApplicationMachine(audit, program, group, saved, savedIndex);
    }

    @Override
    public Copy copy(VShardId vshard) {
        audit.moves(program, group, live, vshard);
        return live.copy(vshard);
    }

    @Override
    public boolean hasToLose() {
        return appliedIndex > savedIndex;
    }

    @Override
    public long stateHash() {
        return audit.hash(Bytes.wrap(snapshot()));
    }

    /// Hash of the states and kept results in a snapshot (`docs/formats/service.md`). It leaves out
    /// the changes for watches, of which a replica may keep fewer after a restart.
    public static long hash(Bytes snapshot) {
        BytesReader in = new BytesReader(snapshot);
        long hash = in.u8();
        for (int left = in.i32(); left > 0; left--) {
            hash = Hash64.of(hash, Hash64.of(in.bytes()));
            Bytes state = new BytesReader(in.bytes()).bytes();
            for (int i = 0; i < state.length(); i++) {
                hash = isOrderMark(state, i) ? hash : 31 * hash + state.at(i);
            }
        }
        return Hash64.of(hash, Hash64.of(in.rest()));
    }

    /// `load` may copy a collection into another class; only the resulting order counts.
    private static boolean isOrderMark(Bytes json, int at) {
        return at > 0
                && (json.at(at - 1) == '{' || json.at(at - 1) == '[')
                && Character.isWhitespace(json.at(at));
    }

    @Override
    public long durableApplied() {
        return savedIndex;
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        live.logTo(audit::failed);
        List<Bytes> results = new ArrayList<>();
        for (Command command : commands) {
            TransactionStep step = ServiceAudit.stepIn(command);
            SlotSet held = step == null ? locks.slots() : locks.slots().minus(step.unlocked());
            results.add(audit.applyBeside(held, live, command));
            if (step != null) {
                locks.apply(step, command.stampMicros());
                audit.stored(step);
            }
            audit.applied(group, this, command, results.getLast());
        }
        appliedIndex = commands.getLast().index();
        return results;
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return live.query(query, context);
    }

    @Override
    public long tickAtMicros() {
        return live.tickAtMicros();
    }

    @Override
    public boolean limitsTicks() {
        return live.limitsTicks();
    }

    @Override
    public boolean needsTick(long stampMicros) {
        return live.needsTick(stampMicros);
    }

    @Override
    public List<Remembered> remembered() {
        return live.remembered();
    }

    @Override
    public @Nullable StateScan scan() {
        return live.scan();
    }

    @Override
    public @Nullable StateScan scan(int clusterVersion) {
        return live.scan(clusterVersion);
    }

    @Override
    public long stateFormat() {
        return live.stateFormat();
    }

    @Override
    public long resultFormat(Bytes command) {
        return live.resultFormat(command);
    }

    @Override
    public long digestOf(Bytes command, Bytes result) {
        return live.digestOf(command, result);
    }

    @Override
    public boolean isMovable() {
        return live.isMovable();
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return live.slotsOf(command);
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return live.slotsOfQuery(query);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return live.transacting(step);
    }

    @Override
    public Bytes read(Bytes query, SlotSet mask) {
        return ((MaskedReader) live).read(query, mask);
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return live.vshardsOfQuery(query);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return live.loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return live.removing(vshard);
    }

    @Override
    public @Nullable StateExport openExport() {
        return live.openExport();
    }

    @Override
    public List<String> backupFormats() {
        return live.backupFormats();
    }

    @Override
    public Checkpoint checkpoint() {
        return live.checkpoint();
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] piece = new byte[512];
        for (int read = in.read(piece, 0, piece.length);
                read >= 0;
                read = in.read(piece, 0, piece.length)) {
            all.write(piece, 0, read);
        }
        byte[] content = all.toByteArray();
        live.restore(index, new ByteArrayInputStream(content)::read);
        locks = new LockedSlots(live.remembered());
        appliedIndex = index;
        if (audit.machinesAreDurable()) {
            saved = content;
            savedIndex = index;
        }
    }

    @Override
    public void destroy() {
        live.destroy();
        live = audit.open(program, group, null);
        saved = null;
        savedIndex = 0;
        locks = new LockedSlots(List.of());
        appliedIndex = 0;
    }

    @Override
    public void flush() {
        if (hasToLose() && audit.machinesAreDurable()) {
            saved = snapshot();
            audit.saved(group, this, saved);
            savedIndex = appliedIndex;
        }
    }

    @Override
    public void close() {
        live.close();
    }
}
