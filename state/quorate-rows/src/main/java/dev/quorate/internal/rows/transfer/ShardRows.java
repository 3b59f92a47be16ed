package dev.quorate.internal.rows.transfer;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.rows.keyspace.KeptRows;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that store and remove the keys of a vShard that moves between groups. They are
/// created when the entry of the move is applied, and are not in logs themselves.
public final class ShardRows {

    /// First byte of these commands; that of a client's write is its version, which never gets
    /// here.
    private static final byte FORMAT = -1;

    private static final int LOAD = 1;
    private static final int REMOVE = 2;

    /// The result of a removal that has left keys.
    private static final Bytes MORE = Bytes.wrap(new byte[] {1});

    private ShardRows() {}

    /// The state that these commands change.
    public interface Target {
        /// Stores a row, which has no group and generation; a null value removes it.
        void load(Bytes suffix, @Nullable Bytes value);

        /// Removes some rows of a vShard, and returns whether there may be more.
        boolean remove(VShardId vshard);

        KeptRows kept();

        /// Null if no caller can watch the rows.
        @Nullable KeyChanges history();

        /// A piece comes from a group that records changes for the archive, so this one must, too.
        void arrivesArchived();
    }

    public static boolean isCommand(Bytes command) {
        return !command.isEmpty() && command.at(0) == FORMAT;
    }

    /// The command that loads a piece of a moving vShard.
    ///
    /// @param piece written by [KeyCopy]
    public static Bytes loading(Bytes piece, List<Remembered> results) {
        BytesWriter out = new BytesWriter().u8(FORMAT).u8(LOAD).bytes(piece).i32(results.size());
        results.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return out.finish();
    }

    public static Bytes removing(VShardId vshard) {
        return new BytesWriter().u8(FORMAT).u8(REMOVE).i32(vshard.value()).finish();
    }

    /// Executes one of these commands.
    public static Bytes execute(Bytes command, Target target) {
        BytesReader in = new BytesReader(command);
        in.u8();
        if (in.u8() == REMOVE) {
            return target.remove(new VShardId(in.i32())) ? MORE : Bytes.EMPTY;
        }
        KeyCopy.load(in.bytes(), target);
        for (int left = in.count(8); left > 0; left--) {
            target.kept().remember(in.bytes(), in.bytes());
        }
        return Bytes.EMPTY;
    }
}
