package dev.quorate.internal.service;

import dev.quorate.service.Change;
import dev.quorate.service.ServiceEvent;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes the [ServiceEvent]s that are not commands as [Change]s. The order is part of the format:
/// append only.
public enum EventKind {
    WOKEN,
    FAILED,
    ARRIVING,
    LEFT;

    /// Not UTF-8, so it is the key of no command.
    private static final Bytes NO_KEY = Bytes.wrap(new byte[] {-1});

    /// Length of a content; that of a command has at least 8 bytes.
    private static final int BYTES = 5;

    private static final List<EventKind> ALL = List.of(values());

    public static boolean isCommand(Change change) {
        return change.content().length() != BYTES;
    }

    /// @param key null for any key
    Change ofKey(@Nullable String key, long index, long stampMicros) {
        return new Change(index, stampMicros, key == null ? NO_KEY : Bytes.utf8(key), content(0));
    }

    Change ofShard(VShardId vshard, long index, long stampMicros) {
        return new Change(index, stampMicros, NO_KEY, content(vshard.value()));
    }

    private Bytes content(int vshard) {
        return new BytesWriter().choice(ALL, this).i32(vshard).finish();
    }

    public static <C, A extends @Nullable Object> ServiceEvent<C, A> decode(Change change) {
        BytesReader in = new BytesReader(change.content());
        Bytes key = change.key();
        long index = change.index();
        long micros = change.stampMicros();
        return switch (in.choice(ALL)) {
            case WOKEN ->
                    new ServiceEvent.Woken<>(
                            key.equals(NO_KEY) ? null : key.toUtf8(), index, micros);
            case FAILED -> new ServiceEvent.Failed<>(key.toUtf8(), index, micros);
            case ARRIVING -> new ServiceEvent.Arriving<>(new VShardId(in.i32()), index, micros);
            case LEFT -> new ServiceEvent.Left<>(new VShardId(in.i32()), index, micros);
        };
    }
}
