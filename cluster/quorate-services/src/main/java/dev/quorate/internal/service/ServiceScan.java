package dev.quorate.internal.service;

import dev.quorate.api.StateScan;
import dev.quorate.service.Codec;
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

    /// The rows, which an unused field or service does not change.
    static StateScan ofContent(Collection<HostedService> services) {
        List<Row> rows = new ArrayList<>();
        for (HostedService service : services) {
            TypedState<?, ?, ?, ?> state = service.state();
            List<String> keys = new ArrayList<>(service.parked().keySet());
            if (state.isMovable() && state.keys().size() <= KEYS_MAX) {
                if (!service.isUnused()) {
                    keys.addAll(state.keys());
                }
            } else {
                long digest = state.digest(null);
                if (digest != state.empty().digest(null)) {
                    rows.add(row(null, Bytes.utf8(state.name()), digest));
                }
            }
            for (String key : keys) {
                rows.add(
                        row(
                                ServiceShards.of(key),
                                nameOf(state, key),
                                service.holderOf(key).digest(key)));
            }
        }
        return StateScan.of(rows.iterator());
    }

    private static Row row(@Nullable VShardId vshard, Bytes name, long digest) {
        return new Row(vshard, name, new BytesWriter().i64(digest).finish());
    }

    private static Bytes nameOf(TypedState<?, ?, ?, ?> state, String key) {
        return new BytesWriter().text(state.name()).text(key).finish();
    }

    private void add(TypedState<?, ?, ?, ?> state, String key, Bytes saved) {
        Bytes name = nameOf(state, key);
        states.add(new Encoded(ServiceShards.of(key), name, state.codecs().state(), saved));
    }

    @Override
    public Page next(int bytesMax) {
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        while (bytes < bytesMax && !states.isEmpty()) {
            Encoded next = states.removeFirst();
            bytes += (long) next.name().length() + next.state().length();
            rows.add(row(next.vshard(), next.name(), next.codec().digest(next.state())));
        }
        return new Page(rows, bytes, states.isEmpty());
    }
}
