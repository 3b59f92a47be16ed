package dev.quorate.kv.transfer;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.effect.EffectCommands;
import dev.quorate.effect.Evaluation;
import dev.quorate.effect.Revision;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.SlotRevisions;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What one run of a handler has changed in a slot, as the log carries it. Applying it needs none
/// of the application's classes.
///
/// @param expected the revision of the slot on which the handler has run
/// @param result for the caller; empty for a timer
/// @param writes commands of [RowWrites]
public record RowEffect(Revision revision, long expected, Bytes result, List<Bytes> writes) {
    /// Size of the writes that one entry carries; a result of 1 MiB fits beside them.
    public static final int PART_BYTES = 2 << 20;

    /// Encodes the effect. Writes that exceed `partBytes` go ahead in parts (rule E11).
    public Evaluation.Effect encode(long requestId, int partBytes) {
        ByteBuffer body = new BytesWriter().list(writes).finish().asBuffer();
        List<Bytes> parts = new ArrayList<>(0);
        while (body.remaining() > partBytes) {
            parts.add(
                    begin(EffectCommands.PART)
                            .i32(parts.size())
                            .bytes(Bytes.read(body, partBytes))
                            .finish());
        }
        Bytes command =
                begin(EffectCommands.EFFECT)
                        .i32(revision.slot())
                        .i64(expected)
                        .i32(parts.size())
                        .bytes(result)
                        .bytes(Bytes.read(body, body.remaining()))
                        .finish();
        return new Evaluation.Effect(requestId, revision, parts, command);
    }

    private BytesWriter begin(byte kind) {
        return new BytesWriter().u8(EffectCommands.PREFIX).u8(kind).i64(revision.micros());
    }

    /// Whether a command is a marker, an effect or a part of one.
    public static boolean isCommand(Bytes command) {
        return command.length() > 1 && command.at(0) == EffectCommands.PREFIX;
    }

    /// The revision that such a command creates; null unless it is an effect.
    public static @Nullable Revision revisionOf(Bytes command) {
        BytesReader in = new BytesReader(command);
        if (in.u8() != EffectCommands.PREFIX || in.u8() != EffectCommands.EFFECT) {
            return null;
        }
        long micros = in.i64();
        return new Revision(RowWrites.slotOf(in), micros);
    }

    /// Executes such a command.
    ///
    /// @return the result in it, or [EffectCommands#STALE]
    public static Bytes apply(StateMachine.Command entry, Keyspace keys) {
        SlotRevisions revisions = keys.entities().revisions();
        if (entry.command().equals(EffectCommands.MARKER)) {
            revisions.mark(entry.index());
            return Bytes.EMPTY;
        }
        BytesReader in = new BytesReader(entry.command());
        in.u8();
        switch (in.u8()) {
            case EffectCommands.PART -> revisions.keepPart(in.i64(), in.i32(), in.bytes());
            case EffectCommands.EFFECT -> {
                return store(in, keys, revisions);
            }
            default -> throw new UnknownCommand("entry " + entry.index() + " is no known effect");
        }
        return Bytes.EMPTY;
    }

    private static Bytes store(BytesReader in, Keyspace keys, SlotRevisions revisions) {
        long revision = in.i64();
        int slot = RowWrites.slotOf(in);
        long expected = in.i64();
        int parts = in.i32();
        Bytes result = in.bytes();
        Bytes body = joined(revisions, revision, parts, in.bytes());
        revisions.dropParts();
        if (body == null || revisions.of(slot) != expected) {
            return EffectCommands.STALE;
        }
        for (Bytes write : new BytesReader(body).list()) {
            RowWrites.apply(Objects.requireNonNull(RowWrites.body(write)), keys, keys.changes());
        }
        revisions.set(slot, revision);
        return result;
    }

    /// Null if a part was not applied.
    private static @Nullable Bytes joined(
            SlotRevisions revisions, long revision, int parts, Bytes end) {
        if (parts == 0) {
            return end;
        }
        BytesWriter whole = new BytesWriter();
        for (int number = 0; number < parts; number++) {
            Bytes part = revisions.part(revision, number);
            if (part == null) {
                return null;
            }
            whole.raw(part.toByteArray(), part.length());
        }
        return whole.raw(end.toByteArray(), end.length()).finish();
    }
}
