package dev.quorate.internal.engine;

import dev.quorate.engine.RowEngines;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.List;

/// The application's code for its engines.
public record EngineProgram(
        String format,
        RowEngines.Router commands,
        RowEngines.Router queries,
        RowEngines.Opener opener) {
    /// Quorate's own commands and queries begin with this byte, or a higher one.
    private static final int RESERVED = 0xFC;

    /// Whether a command or query is not the application's.
    static boolean isReserved(Bytes request) {
        return request.isEmpty() || Byte.toUnsignedInt(request.at(0)) >= RESERVED;
    }

    /// Checks a command before it is appended, because one that cannot be routed would stop all
    /// replicas. See [dev.quorate.api.StateMachineFactory#versionOf].
    public int versionOf(Bytes command) {
        if (ArchiveTick.in(command) != null) {
            return 1;
        }
        if (isReserved(command)) {
            throw new IllegalArgumentException(
                    "the command of an engine must not be empty, or begin with a byte from 0xFC to"
                            + " 0xFF");
        }
        List<VShardId> vshards;
        try {
            vshards = commands.vshardsOf(command);
        } catch (RuntimeException invalid) {
            throw new IllegalArgumentException("the engine's router threw " + invalid, invalid);
        }
        if (vshards.isEmpty()) {
            throw new IllegalArgumentException(
                    "the engine's router names no vShard for the command");
        }
        return 1;
    }
}
