package dev.quorate.internal.sim.world;

import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.ShardedStateMachine.Piece;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.sim.RegisterMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// The vShards of registers and lists: those with number n belong to vShard n.
public final class RegisterShards {
    /// Kind of the command that stores a register or a list, and results.
    static final byte LOAD = 6;

    /// Kind of the command that removes a register or a list.
    static final byte REMOVE = 7;

    private static final int KIND_BYTES = 1;

    private RegisterShards() {}

    public static List<VShardId> of(Bytes command) {
        return command.length() < KIND_BYTES + Long.BYTES || command.at(0) >= LOAD
                ? List.of()
                : shard(command.asBuffer().getLong(KIND_BYTES));
    }

    public static List<VShardId> ofQuery(Bytes query) {
        return switch (query.length()) {
            case Long.BYTES -> shard(query.asBuffer().getLong());
            case KIND_BYTES + Long.BYTES -> shard(query.asBuffer().getLong(KIND_BYTES));
            default -> List.of();
        };
    }

    private static List<VShardId> shard(long number) {
        return List.of(new VShardId((int) number));
    }

    public static Bytes loading(Bytes piece, List<Remembered> results) {
        BytesWriter out = new BytesWriter().u8(LOAD).bytes(piece).i32(results.size());
        results.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return out.finish();
    }

    public static Bytes removing(VShardId vshard) {
        return new BytesWriter().u8(REMOVE).i64(vshard.value()).finish();
    }

    /// Applies [#loading].
    static void load(Bytes command, RegisterState state) {
        BytesReader in = new BytesReader(command);
        in.u8();
        Bytes piece = in.bytes();
        if (!piece.isEmpty()) {
            BytesReader part = new BytesReader(piece);
            boolean isList = part.u8() == 1;
            long number = part.i64();
            long[] values = new long[part.i32()];
            for (int i = 0; i < values.length; i++) {
                values[i] = part.i64();
            }
            state.replace(isList, number, values);
        }
        for (int left = in.i32(); left > 0; left--) {
            state.remembered().put(in.bytes(), in.bytes());
        }
    }

    /// Copies a register and a list, one per piece, and again whenever they have changed.
    public static final class RegisterCopy implements Copy {
        private final VShardId vshard;
        private final RegisterMachine machine;
        private final List<Bytes> sent = new ArrayList<>(List.of(Bytes.EMPTY, Bytes.EMPTY));

        public RegisterCopy(VShardId vshard, RegisterMachine machine) {
            this.vshard = vshard;
            this.machine = machine;
        }

        @Override
        public Piece next(int bytesMax) {
            for (int part = 0; part < 2; part++) {
                Bytes now = part(part);
                if (!now.equals(sent.get(part))) {
                    sent.set(part, now);
                    return new Piece(now, part == 1 || part(1).equals(sent.get(1)));
                }
            }
            return new Piece(Bytes.EMPTY, true);
        }

        private Bytes part(int part) {
            long[] values = machine.content(part == 1, vshard.value());
            BytesWriter out = new BytesWriter().u8(part).i64(vshard.value()).i32(values.length);
            for (long value : values) {
                out.i64(value);
            }
            return out.finish();
        }

        @Override
        public void close() {}
    }
}
