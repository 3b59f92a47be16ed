package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Texts of scripts in the rows of a vShard. They are elements under timestamps that no collection
/// has, so snapshots, moves and backups treat them like other elements. The oldest make way for new
/// ones.
final class StoredScripts {
    private static final int KEPT_MAX = 512;
    private static final int LISTED_MAX = 4_096;
    private static final int LISTED_BYTES_MAX = 64 << 20;

    // kinds of rows
    private static final int ORDER = 0;
    private static final int LENGTH = 1;
    private static final int TEXT = 2;
    private static final int FLUSHED = 3;

    private final Keyspace keys;
    private final int vshard;
    private final long stamp;

    private StoredScripts(Keyspace keys, int slot, long stamp) {
        this.keys = keys;
        this.vshard = KeySlot.vshardOfSlot(slot).value();
        this.stamp = stamp;
    }

    /// The scripts that entries of a slot may name, by SHA-256.
    static StoredScripts kept(Keyspace keys, int slot) {
        return new StoredScripts(keys, slot, 0);
    }

    /// Keeps the texts of a write, and returns whether its vShard has all scripts that it names.
    static boolean prepare(Keyspace keys, KvWrite write) {
        if (keys.held() != null || !keys.semantics().namesScripts()) {
            return true;
        }
        List<ScriptCall> calls = NamedScripts.callsOf(write);
        for (ScriptCall call : calls) {
            if (call.mode() == ScriptCall.ScriptMode.KEEP) {
                Bytes digest = CompiledScript.of(call.script(), call.digest()).digest();
                kept(keys, call.slot())
                        .add(digest, call.script(), KEPT_MAX, ScriptCall.KEPT_BYTES_MAX);
            }
        }
        return calls.stream()
                .allMatch(call ->
                        call.mode() != ScriptCall.ScriptMode.NAMED
                                || kept(keys, call.slot()).has(call.digest()));
    }

    /// Executes a request to the cluster's list of scripts, which names them by SHA-1.
    static Reply list(Keyspace keys, ScriptCall call, long micros) {
        StoredScripts list = new StoredScripts(keys, call.slot(), 1);
        if (call.mode() == ScriptCall.ScriptMode.LOAD) {
            list.add(
                    Bytes.utf8(LuaInterpreter.sha1(call.script())),
                    call.script(),
                    LISTED_MAX,
                    LISTED_BYTES_MAX);
        } else if (call.mode() == ScriptCall.ScriptMode.FLUSH) {
            list.order().forEach(list::remove);
            list.put(ORDER, Bytes.EMPTY, null);
            list.put(FLUSHED, Bytes.EMPTY, new BytesWriter().i64(micros).finish());
        }
        Bytes flushed = list.get(FLUSHED, Bytes.EMPTY);
        List<Reply> replies = new ArrayList<>();
        replies.add(new Reply.Int(flushed == null ? 0 : new BytesReader(flushed).i64()));
        if (!call.arguments().isEmpty()) {
            Bytes text = list.get(TEXT, call.arguments().getFirst());
            replies.add(text == null ? Reply.NIL : new Reply.Bulk(text));
        }
        return new Reply.Sequence(replies);
    }

    /// Reads a small row, so that a call costs the same whatever the length of its script.
    boolean has(Bytes name) {
        return get(LENGTH, name) != null;
    }

    Bytes text(Bytes name) {
        return Objects.requireNonNull(get(TEXT, name));
    }

    private void add(Bytes name, Bytes text, int countMax, int bytesMax) {
        if (has(name)) {
            return;
        }
        Deque<Bytes> order = new ArrayDeque<>(order());
        long bytes = text.length() + order.stream().mapToLong(this::length).sum();
        keys.work().add(10L * order.size());
        while (!order.isEmpty() && (order.size() >= countMax || bytes > bytesMax)) {
            bytes -= length(order.getFirst());
            remove(order.removeFirst());
        }
        order.add(name);
        put(ORDER, Bytes.EMPTY, new BytesWriter().list(List.copyOf(order)).finish());
        put(LENGTH, name, new BytesWriter().i32(text.length()).finish());
        put(TEXT, name, text);
    }

    private List<Bytes> order() {
        Bytes names = get(ORDER, Bytes.EMPTY);
        return names == null ? List.of() : new BytesReader(names).list();
    }

    private int length(Bytes name) {
        return new BytesReader(Objects.requireNonNull(get(LENGTH, name))).i32();
    }

    private void remove(Bytes name) {
        put(LENGTH, name, null);
        put(TEXT, name, null);
    }

    private @Nullable Bytes get(int kind, Bytes name) {
        return keys.elements()
                .reservedField(vshard, stamp, new BytesWriter().u8(kind).bytes(name).finish());
    }

    private void put(int kind, Bytes name, @Nullable Bytes value) {
        keys.elements()
                .putReservedField(
                        vshard, stamp, new BytesWriter().u8(kind).bytes(name).finish(), value);
    }
}
