package dev.quorate.sim;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StateScan;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state machine of an application, which keeps its state in memory. A flush stores a snapshot,
/// from which the machine continues after a crash.
final class ApplicationMachine implements StoredMachine {
    private final StateMachineFactory factory;
    private final GroupId group;
    private StateMachine live;
    private byte @Nullable [] saved;
    private long savedIndex;
    private long appliedIndex;

    ApplicationMachine(StateMachineFactory factory, GroupId group) {
        this(factory, group, null, 0);
    }

    private ApplicationMachine(
            StateMachineFactory factory, GroupId group, byte @Nullable [] saved, long savedIndex) {
        this.factory = factory;
        this.group = group;
        this.saved = saved;
        this.savedIndex = savedIndex;
        appliedIndex = savedIndex;
        live = factory.open(group);
        if (saved != null) {
            live.restore(savedIndex, new ByteArrayInputStream(saved)::read);
        }
    }

    private byte[] snapshot() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (Checkpoint state = live.checkpoint()) {
            state.writeTo(all::write);
        }
        return all.toByteArray();
    }

    @Override
    public StoredMachine crashed(Prng random) {
        return copy();
    }

    @Override
    public StoredMachine copy() {
        return new ApplicationMachine(factory, group, saved, savedIndex);
    }

    @Override
    public boolean hasToLose() {
        return appliedIndex > savedIndex;
    }

    @Override
    public long stateHash() {
        return hash(Bytes.wrap(snapshot()));
    }

    static long hash(Bytes snapshot) {
        return Arrays.hashCode(snapshot.toByteArray());
    }

    @Override
    public long durableApplied() {
        return savedIndex;
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Bytes> results = live.apply(commands);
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
    public List<Remembered> remembered() {
        return live.remembered();
    }

    @Override
    public @Nullable StateScan scan() {
        return live.scan();
    }

    @Override
    public long digestOf(Bytes command, Bytes result) {
        return live.digestOf(command, result);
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
        saved = content;
        savedIndex = index;
        appliedIndex = index;
    }

    @Override
    public void destroy() {
        live.destroy();
        live = factory.open(group);
        saved = null;
        savedIndex = 0;
        appliedIndex = 0;
    }

    @Override
    public void flush() {
        if (hasToLose()) {
            saved = snapshot();
            savedIndex = appliedIndex;
        }
    }

    @Override
    public void close() {
        live.close();
    }
}
