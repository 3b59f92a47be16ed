package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps the objects that a restore reads from a bucket on the node's disk, as they are stored: it
/// verifies them all before it loads the first. The next objects of a listing are downloaded
/// meanwhile. Without room on the disk, objects are downloaded again. Thread-safe.
final class Downloads implements Closeable {
    private static final int AHEAD = 8;
    private static final long AHEAD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    /// The restored data needs the rest.
    private static final int DISK_DIVISOR = 4;

    private final Path directory;
    private final Runnable requireWanted;
    private final AtomicLong roomBytes;
    private final AtomicLong numbers = new AtomicLong();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// By location; empty for an object that could not be kept.
    private final Map<String, CompletableFuture<Optional<Path>>> files = new ConcurrentHashMap<>();

    /// The sizes in the last listing of each folder.
    private final Map<String, NavigableMap<String, Long>> listings = new ConcurrentHashMap<>();

    /// @param directory is created when it is needed, and deleted at the end
    /// @param requireWanted throws if the job is cancelled
    Downloads(Path directory, Runnable requireWanted) throws IOException {
        this.directory = directory;
        this.requireWanted = requireWanted;
        roomBytes =
                new AtomicLong(
                        Files.getFileStore(directory.toAbsolutePath().resolveSibling(""))
                                        .getUsableSpace()
                                / DISK_DIVISOR);
    }

    /// The same store for reading, through this cache. A directory needs none.
    ObjectStore around(ObjectStore store) {
        return store instanceof DirectoryStore ? store : new Folder(store);
    }

    private @Nullable Bytes fetch(ObjectStore store, String name) throws IOException {
        requireWanted.run();
        long bytes = 0;
        int count = 0;
        for (Map.Entry<String, Long> next :
                listings.getOrDefault(store.toString(), new TreeMap<>())
                        .tailMap(name, false)
                        .entrySet()) {
            bytes += next.getValue();
            if (++count > AHEAD || bytes > Math.min(AHEAD_BYTES_MAX, roomBytes.get())) {
                break;
            }
            downloadAhead(store, next.getKey());
        }
        CompletableFuture<Optional<Path>> own = new CompletableFuture<>();
        CompletableFuture<Optional<Path>> known = files.putIfAbsent(store.locate(name), own);
        if (known == null) {
            return download(store, name, own);
        }
        Optional<Path> file = known.join();
        return file.isPresent() ? Bytes.wrap(Files.readAllBytes(file.get())) : store.read(name);
    }

    private void downloadAhead(ObjectStore store, String name) {
        CompletableFuture<Optional<Path>> file = new CompletableFuture<>();
        if (files.putIfAbsent(store.locate(name), file) == null) {
            threads.execute(() -> {
                try {
                    var _ = download(store, name, file);
                } catch (IOException _) {
                    // the reader meets the failure itself, if it needs the object
                }
            });
        }
    }

    private @Nullable Bytes download(
            ObjectStore store, String name, CompletableFuture<Optional<Path>> file)
            throws IOException {
        try {
            Bytes content = store.read(name);
            if (content != null && roomBytes.addAndGet(-content.length()) >= 0) {
                file.complete(keep(content));
            }
            return content;
        } finally {
            file.complete(Optional.empty());
        }
    }

    private Optional<Path> keep(Bytes content) {
        try {
            DurableFiles.createPrivateDirectory(directory);
            return Optional.of(
                    Files.write(
                            directory.resolve(Long.toString(numbers.incrementAndGet())),
                            content.toByteArray()));
        } catch (IOException _) {
            roomBytes.set(0);
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        threads.close();
        DurableFiles.deleteTree(directory);
    }

    private final class Folder implements ObjectStore {
        private final ObjectStore store;

        Folder(ObjectStore store) {
            this.store = store;
        }

        @Override
        public @Nullable Bytes read(String name) throws IOException {
            return fetch(store, name);
        }

        @Override
        public List<Listed> list(String after, int countMax) throws IOException {
            List<Listed> found = store.list(after, countMax);
            NavigableMap<String, Long> sizes = new TreeMap<>();
            found.stream()
                    .filter(one -> !one.isFolder())
                    .forEach(one -> sizes.put(one.name(), one.bytes()));
            listings.put(store.toString(), sizes);
            return found;
        }

        @Override
        public ObjectStore folder(String name) {
            return new Folder(store.folder(name));
        }

        @Override
        public ObjectStore parent() {
            return new Folder(store.parent());
        }

        @Override
        public boolean create(String name, Bytes content) throws IOException {
            return store.create(name, content);
        }

        @Override
        public void delete(String name) throws IOException {
            store.delete(name);
        }

        @Override
        public void abortWrites(long beforeMicros, Predicate<String> isOwn) throws IOException {
            store.abortWrites(beforeMicros, isOwn);
        }

        @Override
        public String toString() {
            return store.toString();
        }
    }
}
