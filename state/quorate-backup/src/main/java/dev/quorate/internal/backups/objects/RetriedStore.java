package dev.quorate.internal.backups.objects;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A store whose requests are repeated. All of them are idempotent.
record RetriedStore(ObjectStore store, RequestRetries retries) implements ObjectStore {
    @Override
    public boolean create(String name, Bytes content) throws IOException {
        return retries.repeat(() -> store.create(name, content));
    }

    @Override
    public @Nullable Bytes read(String name) throws IOException {
        return retries.<@Nullable Bytes>repeat(() -> store.read(name));
    }

    @Override
    public List<Listed> list(String after, int countMax) throws IOException {
        return retries.repeat(() -> store.list(after, countMax));
    }

    @Override
    public void delete(String name) throws IOException {
        var _ =
                retries.repeat(() -> {
                    store.delete(name);
                    return true;
                });
    }

    @Override
    public ObjectStore folder(String name) {
        return new RetriedStore(store.folder(name), retries);
    }

    @Override
    public ObjectStore parent() {
        return new RetriedStore(store.parent(), retries);
    }

    @Override
    public void abortWrites(long beforeMicros, Predicate<String> isOwn) throws IOException {
        var _ =
                retries.repeat(() -> {
                    store.abortWrites(beforeMicros, isOwn);
                    return true;
                });
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
