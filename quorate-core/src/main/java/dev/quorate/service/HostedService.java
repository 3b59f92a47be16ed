package dev.quorate.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// One service in one group: its state and its latest changes.
final class HostedService {
    private final TypedState<?, ?, ?, ?> state;
    private ChangeHistory history = new ChangeHistory(0, ChangeHistory.BYTES_MAX);

    HostedService(TypedState<?, ?, ?, ?> state) {
        this.state = state;
    }

    Bytes apply(ServiceRequest command, long index, long stampMicros) {
        ServiceAnswer answer = state.apply(command, index, stampMicros);
        if (answer instanceof ServiceAnswer.Value(Bytes encoded)) {
            Bytes content = ServiceChange.encode(command.payload(), encoded);
            history.add(new Change(index, stampMicros, Bytes.utf8(command.key()), content));
        }
        return answer.encode();
    }

    Bytes query(ServiceRequest query) {
        return state.query(query).encode();
    }

    Bytes changes(ChangesQuery query, long applied) {
        @Nullable String key = query.key();
        return history.after(query.after(), key == null ? null : Bytes.utf8(key), applied).encode();
    }

    TypedState<?, ?, ?, ?> state() {
        return state;
    }

    long wakeAtMicros() {
        return state.state().wakeAtMicros();
    }

    void wake(long stampMicros) {
        state.state().wake(stampMicros);
    }

    Bytes save() {
        BytesWriter out = new BytesWriter().bytes(state.save());
        history.save(out);
        return out.finish();
    }

    void load(Bytes saved) {
        BytesReader in = new BytesReader(saved);
        state.load(in.bytes());
        history = ChangeHistory.load(in, ChangeHistory.BYTES_MAX);
        in.end();
    }

    /// Whether its keys can move to other groups; see [MovableState].
    boolean isMovable() {
        return state.isMovable();
    }

    Collection<String> keys() {
        return state.keys();
    }

    Bytes save(String key) {
        return state.save(key);
    }

    void add(Bytes saved) {
        state.add(saved);
    }

    void remove(String key) {
        state.remove(key);
    }
}
