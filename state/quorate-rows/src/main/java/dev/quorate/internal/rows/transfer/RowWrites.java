package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The commands that store what a transaction or a handler has changed in one slot: rows, and what
/// watches and subscribers receive. Not thread-safe.
public final class RowWrites {
    private static final int COMMAND_BYTES = 512 << 10;

    /// As for a Redis write of cluster version 4, with an opcode of its own. Rows have no
    /// semantics, so it is the same in all versions.
    private static final Bytes HEADER = Bytes.wrap(new byte[] {2, 4, 22});

    /// Replaces the header in a command with [#PUT_UNNOTICED], which needs cluster version 6.
    private static final Bytes HEADER_V6 = Bytes.wrap(new byte[] {2, 6, 22});

    private static final int REMOVE = 0;
    private static final int PUT = 1;
    private static final int REPORT = 2;
    private static final int PUT_UNNOTICED = 3;
    private static final int PATCH = 4;
    private static final int NEW_HEAD = 5;

    /// A shorter row is cheaper to repeat than to compare.
    private static final int PATCHED_BYTES_MIN = 1 << 10;

    private static final List<KeyChanges.Feed> FEEDS = List.of(KeyChanges.Feed.values());

    private final int slot;
    private final Consumer<Bytes> commands;
    private @Nullable BytesWriter open;

    /// @param commands receives each command when it is full, and the last one at [#flush]
    public RowWrites(int slot, Consumer<Bytes> commands) {
        this.slot = slot;
        this.commands = commands;
    }

    /// Adds a row; null removes it.
    public void row(Bytes row, @Nullable Bytes value) {
        BytesWriter out = next(value == null ? REMOVE : PUT).bytes(Rows.suffix(row));
        if (value != null) {
            out.bytes(value);
        }
    }

    /// Adds the head of an entity that has none, so that replicas need not look for one. Only for a
    /// [RowEffect], whose revision ensures that.
    public void newHead(Bytes row, Bytes value) {
        next(NEW_HEAD).bytes(Rows.suffix(row)).bytes(value);
    }

    /// Whether [#changedRow] has a use for this present value.
    public static boolean mayPatch(Bytes old) {
        return old.length() >= PATCHED_BYTES_MIN;
    }

    /// Adds a row by its difference from the present one. Only for a [RowEffect], whose revision
    /// ensures that.
    public void changedRow(Bytes row, @Nullable Bytes old, @Nullable Bytes value) {
        if (old == null || value == null || !mayPatch(old)) {
            row(row, value);
            return;
        }
        int shorter = Math.min(old.length(), value.length());
        int mismatch = old.asBuffer().mismatch(value.asBuffer());
        int start = mismatch < 0 ? shorter : mismatch;
        int end = 0;
        while (start + end < shorter
                && old.at(old.length() - 1 - end) == value.at(value.length() - 1 - end)) {
            end++;
        }
        next(PATCH)
                .bytes(Rows.suffix(row))
                .i32(start)
                .i32(end)
                .bytes(Bytes.read(value.asBuffer().position(start), value.length() - start - end));
    }

    private static void patch(BytesReader in, Keyspace keys) {
        Bytes suffix = in.bytes();
        Bytes old =
                Objects.requireNonNull(
                        keys.entities().source().get(keys.rows().withSuffix(suffix)),
                        "the row that an effect changes is missing");
        int start = in.i32();
        int end = in.i32();
        Bytes middle = in.bytes();
        ByteBuffer value =
                ByteBuffer.allocate(start + middle.length() + end)
                        .put(old.asBuffer().limit(start))
                        .put(middle.asBuffer())
                        .put(old.asBuffer().position(old.length() - end));
        keys.store(suffix, Bytes.wrap(value.array()));
    }

    /// Adds the row of a key whose change `WATCH` does not notice.
    public void unnoticedRow(Bytes row, Bytes value) {
        flush();
        open = new BytesWriter().raw(HEADER_V6.toByteArray(), HEADER_V6.length()).i32(slot);
        next(PUT_UNNOTICED).bytes(Rows.suffix(row)).bytes(value);
    }

    /// Adds a change, an event or a message.
    public void report(KeyChanges.Feed feed, Change change) {
        next(REPORT).choice(FEEDS, feed).bytes(change.key()).bytes(change.content());
    }

    private BytesWriter next(int kind) {
        if (open == null || open.length() >= COMMAND_BYTES) {
            flush();
            open = header().i32(slot);
        }
        return open.u8(kind);
    }

    /// Ends the present command.
    public void flush() {
        if (open != null) {
            commands.accept(open.finish());
            open = null;
        }
    }

    /// Reads the slot of a command or a [RowQuery].
    public static int slotOf(BytesReader in) {
        int slot = in.i32();
        if (slot < 0 || slot >= KeySlot.COUNT) {
            throw new MalformedBytes("slot " + slot);
        }
        return slot;
    }

    /// Executes a command.
    ///
    /// @param in see [RowWrites#body]
    public static void apply(BytesReader in, Keyspace keys, KeyChanges changes) {
        slotOf(in);
        while (in.hasMore()) {
            switch (in.below(NEW_HEAD + 1)) {
                case REMOVE -> keys.store(in.bytes(), null);
                case PUT -> keys.store(in.bytes(), in.bytes());
                case PUT_UNNOTICED -> keys.storeUnnoticed(in.bytes(), in.bytes());
                case PATCH -> patch(in, keys);
                case NEW_HEAD ->
                        keys.entities().create(keys.rows().withSuffix(in.bytes()), in.bytes());
                default -> changes.replay(in.choice(FEEDS), in.bytes(), in.bytes());
            }
        }
    }

    /// Begins a command.
    public static BytesWriter header() {
        return new BytesWriter().raw(HEADER.toByteArray(), HEADER.length());
    }

    /// What follows the [#header]; null for another command.
    public static @Nullable BytesReader body(Bytes command) {
        BytesReader body = after(HEADER, command);
        return body == null ? after(HEADER_V6, command) : body;
    }

    static @Nullable BytesReader after(Bytes header, Bytes encoded) {
        for (int i = 0; i < header.length(); i++) {
            if (i == encoded.length() || encoded.at(i) != header.at(i)) {
                return null;
            }
        }
        BytesReader in = new BytesReader(encoded);
        for (int i = 0; i < header.length(); i++) {
            in.u8();
        }
        return in;
    }
}
