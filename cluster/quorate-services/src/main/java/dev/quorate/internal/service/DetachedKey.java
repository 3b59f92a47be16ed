package dev.quorate.internal.service;

import dev.quorate.service.Codec;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One key of a [dev.quorate.service.TransactionalState] in an instance of its own, as an entity
/// stores it.
public final class DetachedKey {
    private final TypedState<?, ?, ?, ?> typed;

    /// Creates the instance of a key that has no state.
    public DetachedKey(Service<?, ?, ?> service) {
        typed = service.newState();
    }

    /// A key in the backup of a service.
    public record Saved(String service, String key, Bytes state) {}

    /// The instance.
    @SuppressWarnings("unchecked") // the caller has created it from this service
    public <C, Q extends @Nullable Object, A extends @Nullable Object>
            MovableState<C, Q, A, ?> state(Service<C, Q, A> service) {
        return (MovableState<C, Q, A, ?>) typed.state();
    }

    /// The format of instances that have exactly one key.
    public static Codec<DetachedKey> codec(Service<?, ?, ?> service) {
        return codec(service, service.newState().codecs().state().strict().deterministic());
    }

    @SuppressWarnings("unchecked") // the codec is that of the service's states
    private static <S extends @Nullable Object> Codec<DetachedKey> codec(
            Service<?, ?, ?> service, Codec<S> states) {
        return new ExactCodec<>() {
            @Override
            public Bytes encode(DetachedKey key) {
                var state = (MovableState<?, ?, ?, S>) key.typed.state();
                return states.encode(state.save(state.keys().iterator().next()));
            }

            @Override
            public DetachedKey decode(Bytes encoded) {
                DetachedKey key = new DetachedKey(service);
                ((MovableState<?, ?, ?, S>) key.typed.state()).add(states.decode(encoded));
                return key;
            }

            @Override
            public Codec<DetachedKey> inClusterVersion(int version) {
                return codec(service, ExactCodec.of(states).inClusterVersion(version));
            }
        };
    }

    /// The formats of the backups whose keys these services can take.
    public static List<String> backupFormats(List<Service<?, ?, ?>> services) {
        return services.isEmpty() ? List.of() : ServicesExport.formats(services);
    }

    /// The keys in a piece of such a backup.
    public static List<Saved> in(Bytes piece) {
        List<Saved> keys = new ArrayList<>();
        for (BytesReader in = new BytesReader(piece); in.hasMore(); ) {
            ServiceCopy.readSaved(in.text(), in, keys::add);
        }
        return keys;
    }
}
