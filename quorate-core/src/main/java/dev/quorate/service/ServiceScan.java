package dev.quorate.service;

import dev.quorate.api.StateScan;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The states of a group's services as replicas compare them: by key if the keys can move,
/// otherwise as a whole. They are encoded at once, as for a save, and digested later.
final class ServiceScan implements StateScan {
    /// A state with more keys is encoded as a whole, which is many times faster.
    private static final int KEYS_MAX = 50_000;

    private record Encoded(@Nullable VShardId vshard, Bytes name, Codec<?> codec, Bytes state) {}

    private final ArrayDeque<Encoded> states = new ArrayDeque<>();

    ServiceScan(Collection<HostedService> services) {
        for (HostedService service : services) {
            TypedState<?, ?, ?, ?> state = service.state();
            Codec<?> codec = state.codecs().state();
            if (state.isMovable() && state.keys().size() <= KEYS_MAX) {
                for (String key : List.copyOf(state.keys())) {
                    add(state, key, state.saveUnchecked(key));
                }
            } else {
                states.add(
                        new Encoded(
                                null, Bytes.utf8(state.name()), codec, state.saveUnchecked(null)));
            }
            service.parked().forEach((key, saved) -> add(state, key, saved));
        }
    }

    private void add(TypedState<?, ?, ?, ?> state, String key, Bytes saved) {
        Bytes name = new BytesWriter().text(state.name()).text(key).finish();
        states.add(new Encoded(ServiceShards.of(key), name, state.codecs().state(), saved));
    }

    @Override
    public Page next(int bytesMax) {
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        while (bytes < bytesMax && !states.isEmpty()) {
            Encoded next = states.removeFirst();
            bytes += (long) next.name().length() + next.state().length();
            rows.add(
                    new Row(
                            next.vshard(),
                            next.name(),
                            new BytesWriter().i64(next.codec().digest(next.state())).finish()));
        }
        return new Page(rows, bytes, states.isEmpty());
    }
}
