package dev.quorate.internal.sim;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.sim.world.RegisterShards;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/// A state machine of registers and lists that loses data like a storage engine: after a crash it
/// holds a prefix of the applied commands that contains at least everything flushed (rule R25).
public final class RegisterMachine implements StoredMachine, ShardedStateMachine {
    private static final int PIECE_BYTES = 512;

    private RegisterState state;
    private RegisterState durable;
    private final List<Command> unflushed = new ArrayList<>();
    private int build = World.OLD_BUILD;

    /// Creates an empty machine.
    public RegisterMachine() {
        this(new RegisterState());
    }

    private RegisterMachine(RegisterState stored) {
        state = stored;
        durable = stored.copy();
    }

    @Override
    public RegisterMachine runBy(int installed) {
        build = installed;
        return this;
    }

    @Override
    public RegisterMachine copy() {
        return new RegisterMachine(durable.copy());
    }

    @Override
    public RegisterMachine crashed(Prng random) {
        int kept = unflushed.isEmpty() ? 0 : random.nextInt(unflushed.size() + 1);
        unflushed.subList(0, kept).forEach(durable::apply);
        return new RegisterMachine(durable);
    }

    @Override
    public boolean hasToLose() {
        return !unflushed.isEmpty();
    }

    @Override
    public long durableApplied() {
        return durable.index();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Bytes> results = new ArrayList<>(commands.size());
        for (Command command : commands) {
            if (RegisterState.versionOf(command.command(), build) > build) {
                throw new UnknownCommand("entry " + command.index());
            }
            results.add(state.apply(command));
            unflushed.add(command);
        }
        return results;
    }

    /// The value of a register, or a list with its log times; empty if it was never written.
    public long[] content(boolean isList, long number) {
        return state.content(isList, number);
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return state.answer(query);
    }

    @Override
    public long tickAtMicros() {
        return state.tickAtMicros();
    }

    @Override
    public void flush() {
        unflushed.forEach(durable::apply);
        unflushed.clear();
    }

    @Override
    public List<Remembered> remembered() {
        List<Remembered> rows = new ArrayList<>();
        state.remembered().forEach((name, result) -> rows.add(new Remembered(name, result)));
        return rows;
    }

    @Override
    public StateScan scan() {
        return StateScan.of(state.rows().iterator());
    }

    /// Sets [RegisterState#STRAY] without a log entry.
    public void stray(long value) {
        state.replace(/* isList= */ false, RegisterState.STRAY, new long[] {value});
        durable.replace(/* isList= */ false, RegisterState.STRAY, new long[] {value});
    }

    /// The value of [RegisterState#STRAY].
    public long stray() {
        return state.read(RegisterState.STRAY);
    }

    @Override
    public Checkpoint checkpoint() {
        byte[] frozen = state.encode();
        return new Checkpoint() {
            @Override
            public void writeTo(SnapshotWriter out) {
                for (int at = 0; at < frozen.length; at += PIECE_BYTES) {
                    out.write(frozen, at, Math.min(PIECE_BYTES, frozen.length - at));
                }
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] piece = new byte[PIECE_BYTES];
        for (int read = in.read(piece, 0, piece.length);
                read >= 0;
                read = in.read(piece, 0, piece.length)) {
            all.write(piece, 0, read);
        }
        state = RegisterState.decode(all.toByteArray());
        // entries that are not commands for this machine lie between its last command and the index
        state.skipTo(index);
        durable = state.copy();
        unflushed.clear();
    }

    @Override
    public void destroy() {
        state = new RegisterState();
        durable = new RegisterState();
        unflushed.clear();
    }

    @Override
    public long stateHash() {
        return state.hash();
    }

    @Override
    public void close() {}

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        return RegisterShards.of(command);
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return RegisterShards.ofQuery(query);
    }

    @Override
    public Copy copy(VShardId vshard) {
        return new RegisterShards.RegisterCopy(vshard, this);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return RegisterShards.loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return RegisterShards.removing(vshard);
    }
}
