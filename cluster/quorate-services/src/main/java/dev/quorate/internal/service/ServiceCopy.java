package dev.quorate.internal.service;

import dev.quorate.api.ShardedStateMachine.Move;
import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys of one service in a vShard that is being copied. Sends each key once, and again when it
/// has changed.
final class ServiceCopy {
    // kinds of the records in a piece
    private static final int ABSENT = 0;
    private static final int PRESENT = 1;
    private static final int VERSION = 2;
    private static final int CHANGES = 3;
    private static final int WHOLE = 4;

    /// Replaces [#CHANGES] from cluster version 5 on.
    private static final int CHANGES_V5 = 5;

    /// Keys in a piece of a move's first pass. Commands wait for one piece of each running move,
    /// and a small key costs far more time than its bytes suggest.
    private static final int PIECE_KEYS_MAX = 64;

    private final HostedService service;
    private final VShardId vshard;
    private final LinkedHashSet<String> waiting;

    /// Hash of the state that was sent, for keys that had no command since.
    private final Map<String, Long> sent = new LinkedHashMap<>();

    /// Waiting keys that a command or timeout may have removed.
    private final Set<String> doubtful = new HashSet<>();

    private final int initialKeys;
    private boolean isAnyChanged;
    private long written;
    private int sentVersion = ServiceRequest.UNVERSIONED;
    private boolean isMove;
    private KeyHistory.@Nullable Export changes;

    ServiceCopy(HostedService service, VShardId vshard) {
        this.service = service;
        this.vshard = vshard;
        waiting = new LinkedHashSet<>(service.keysOf(vshard));
        initialKeys = waiting.size();
    }

    void belongsTo(Move move) {
        isMove = true;
        changes = service.exportChanges(vshard, move);
    }

    /// A key of the vShard has changed.
    void changed(String key) {
        waiting.addLast(key);
        doubtful.add(key);
        sent.remove(key);
    }

    /// Any key may have changed. Those that were sent are compared once all others are sent.
    void changedAny() {
        isAnyChanged = true;
    }

    /// Keys that were sent beyond twice the initial number.
    long excess() {
        return written - 2L * initialKeys;
    }

    /// Appends keys until the piece is full.
    ///
    /// @return whether none is left
    boolean writeKeys(BytesWriter out, int bytesMax) {
        writeWaiting(out, bytesMax);
        if (waiting.isEmpty() && isAnyChanged) {
            isAnyChanged = false;
            waiting.addAll(sent.keySet());
            doubtful.addAll(sent.keySet());
            waiting.addAll(service.keysOf(vshard));
            writeWaiting(out, bytesMax);
        }
        return waiting.isEmpty();
    }

    private void writeWaiting(BytesWriter out, int bytesMax) {
        if (waiting.isEmpty() || out.length() >= bytesMax) {
            return;
        }
        if (service.version() > sentVersion) {
            sentVersion = service.version();
            head(out, "", VERSION).i32(sentVersion);
        }
        KeyIndex index = service.keyIndex();
        Collection<String> existing = null;
        // a large vShard needs no more than 256 round trips for this limit
        long until =
                isMove && written < initialKeys
                        ? written + Math.max(PIECE_KEYS_MAX, initialKeys / 256)
                        : Long.MAX_VALUE;
        do {
            String key = waiting.removeFirst();
            boolean mayBeGone = doubtful.remove(key) || isAnyChanged;
            if (existing == null && (mayBeGone || index.isLive())) {
                existing = index.existing(vshard);
            }
            if (existing == null || existing.contains(key) || service.isParked(key)) {
                writeIfChanged(key, out);
            } else {
                sent.remove(key);
                head(out, key, ABSENT);
                written++;
            }
        } while (!waiting.isEmpty() && out.length() < bytesMax && written < until);
    }

    private void writeIfChanged(String key, BytesWriter out) {
        Bytes saved = service.holderOf(key).export(key);
        long hash = Hash64.of(saved);
        Long before = sent.put(key, hash);
        if (before == null || before != hash) {
            head(out, key, PRESENT).bytes(saved);
            written++;
        }
    }

    /// Appends the changes that watches need.
    void writeChanges(BytesWriter out, boolean isLast) {
        Bytes part = changes == null ? Bytes.EMPTY : changes.next(isLast);
        if (!part.isEmpty()) {
            head(out, "", CHANGES_V5).bytes(part);
        }
    }

    private BytesWriter head(BytesWriter out, String key, int kind) {
        return out.text(service.state().name()).text(key).u8(kind);
    }

    /// The piece of a backup with a state that cannot be divided by key.
    static Bytes whole(HostedService service, Bytes state) {
        return new BytesWriter()
                .text(service.state().name())
                .text("")
                .u8(WHOLE)
                .i32(service.version())
                .bytes(state)
                .finish();
    }

    /// Skips a record of a service that this program lacks. Even an unused service sends some.
    ///
    /// @return false if the record has data, which must not be skipped
    static boolean skip(BytesReader in) {
        in.text();
        int kind = in.u8();
        boolean isChanges = kind == CHANGES || kind == CHANGES_V5;
        if (isChanges) {
            in.bytes();
        }
        return isChanges;
    }

    /// Stores a record of a piece, whose name of the service was read already.
    static void load(BytesReader in, HostedService service, StateMachine.Command entry) {
        String key = in.text();
        int kind = in.u8();
        switch (kind) {
            case ABSENT -> service.replace(key, null);
            case PRESENT -> service.replace(key, in.bytes());
            case VERSION -> service.raiseVersion(in.i32(), "an arriving key");
            case WHOLE -> {
                service.raiseVersion(in.i32(), "a restored state");
                service.loadWhole(in.bytes());
            }
            case CHANGES, CHANGES_V5 ->
                    service.receiveChanges(in.bytes(), entry, kind == CHANGES_V5);
            default -> throw new UnknownCommand("a piece of a vShard has a record of kind " + kind);
        }
    }

    /// Reads a record of a backup's piece, whose name of the service was read already.
    static void readSaved(String service, BytesReader in, Consumer<DetachedKey.Saved> keys) {
        String key = in.text();
        int kind = in.u8();
        switch (kind) {
            case PRESENT -> keys.accept(new DetachedKey.Saved(service, key, in.bytes()));
            case ABSENT -> {}
            case VERSION -> in.i32();
            default -> throw new UnknownCommand("a piece of a backup has a record of kind " + kind);
        }
    }
}
