package dev.quorate.internal.rows.transfer;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.SlotRevisions;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What one run of a handler or of a transaction's body has changed, as the log carries it.
/// Applying it needs none of the application's classes.
///
/// @param slots all that the run has read or written; the first is that of the revision
/// @param result for the caller; empty for a timer
/// @param writes commands of [RowWrites]
public record RowEffect(Revision revision, List<Slot> slots, Bytes result, List<Bytes> writes) {
    /// A slot that a run has used.
    ///
    /// @param expected its revision, on which the run rests
    /// @param isWritten whether it gets the new revision; the only slot of an effect always does
    public record Slot(int number, long expected, boolean isWritten) {}

    /// Size of the writes that one entry carries; a result of 1 MiB fits beside them.
    public static final int PART_BYTES = 2 << 20;

    private static final int SLOT_BYTES = 4 + 8 + 1;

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
                head().i32(parts.size())
                        .bytes(result)
                        .bytes(Bytes.read(body, body.remaining()))
                        .finish();
        return new Evaluation.Effect(requestId, revision, parts, command);
    }

    private BytesWriter head() {
        if (slots.size() == 1) {
            return begin(EffectCommands.EFFECT)
                    .i32(revision.slot())
                    .i64(slots.getFirst().expected());
        }
        BytesWriter out = begin(EffectCommands.EFFECT_OF_SLOTS).i32(slots.size());
        slots.forEach(
                slot -> out.i32(slot.number()).i64(slot.expected()).u8(slot.isWritten() ? 1 : 0));
        return out;
    }

    /// @param in stands behind the revision
    private static List<Slot> readSlots(int kind, BytesReader in) {
        if (kind == EffectCommands.EFFECT) {
            return List.of(new Slot(RowWrites.slotOf(in), in.i64(), /* isWritten= */ true));
        }
        int count = in.count(SLOT_BYTES);
        if (count < 2) {
            throw new MalformedBytes("an effect of " + count + " slots");
        }
        List<Slot> slots = new ArrayList<>(count);
        while (slots.size() < count) {
            slots.add(new Slot(RowWrites.slotOf(in), in.i64(), in.u8() != 0));
        }
        return List.copyOf(slots);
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
        long micros = EffectCommands.revisionAt(command, 0);
        return micros == 0 ? null : new Revision(slotsOf(command).getFirst().number(), micros);
    }

    /// The slots that such a command names; none unless it is an effect.
    public static List<Slot> slotsOf(Bytes command) {
        if (EffectCommands.revisionAt(command, 0) == 0) {
            return List.of();
        }
        BytesReader in = new BytesReader(command);
        in.u8();
        int kind = in.u8();
        in.i64();
        return readSlots(kind, in);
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
        int kind = in.u8();
        switch (kind) {
            case EffectCommands.PART -> revisions.keepPart(in.i64(), in.i32(), in.bytes());
            case EffectCommands.EFFECT, EffectCommands.EFFECT_OF_SLOTS -> {
                return store(kind, in, keys, revisions);
            }
            default -> throw new UnknownCommand("entry " + entry.index() + " is no known effect");
        }
        return Bytes.EMPTY;
    }

    private static Bytes store(int kind, BytesReader in, Keyspace keys, SlotRevisions revisions) {
        long revision = in.i64();
        List<Slot> slots = readSlots(kind, in);
        int parts = in.i32();
        Bytes result = in.bytes();
        Bytes body = joined(revisions, revision, parts, in.bytes());
        revisions.dropParts();
        if (body == null || !isCurrent(slots, revisions)) {
            return EffectCommands.STALE;
        }
        for (Bytes write : new BytesReader(body).list()) {
            RowWrites.apply(Objects.requireNonNull(RowWrites.body(write)), keys, keys.changes());
        }
        for (Slot slot : slots) {
            if (slot.isWritten()) {
                revisions.set(slot.number(), revision);
            }
        }
        return result;
    }

    /// A slot that was only read counts, too, or two transactions could each change what the other
    /// has read (write skew).
    private static boolean isCurrent(List<Slot> slots, SlotRevisions revisions) {
        for (Slot slot : slots) {
            if (revisions.of(slot.number()) != slot.expected()) {
                return false;
            }
        }
        return true;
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
