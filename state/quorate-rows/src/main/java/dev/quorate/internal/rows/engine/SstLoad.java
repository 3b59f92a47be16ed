package dev.quorate.internal.rows.engine;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Bulk load through sorted files, which RocksDB takes over without rewriting them.
final class SstLoad implements Engine.Load {
    private static final long FILE_BYTES = 32L << 20;

    private final RocksEngine engine;
    private final ReopenableDatabase db;
    private final Options options;
    private final Path directory;
    private final EnvOptions env = new EnvOptions().setBytesPerSync(RocksOptions.SYNC_BYTES);
    private final List<String> files = new ArrayList<>();
    private @Nullable SstFileWriter writer;
    private Bytes first = Bytes.EMPTY;
    private @Nullable Bytes last;
    private long bytesOfFile;

    /// @param directory used by this load only, on the store's file system
    SstLoad(RocksEngine engine, ReopenableDatabase db, Options options, Path directory) {
        this.engine = engine;
        this.db = db;
        this.options = options;
        this.directory = directory;
    }

    @Override
    public void add(Bytes key, Bytes value) {
        Bytes before = last;
        if (before != null && RowOrder.UNSIGNED.compare(before, key) >= 0) {
            throw new IllegalArgumentException("a row is out of order");
        }
        first = before == null ? key : first;
        last = key;
        try {
            SstFileWriter out = writer == null ? nextFile() : writer;
            out.put(key.toByteArray(), value.toByteArray());
            bytesOfFile += key.length() + value.length();
            if (bytesOfFile >= FILE_BYTES) {
                endFile();
            }
        } catch (IOException | RocksDBException e) {
            throw failure(e);
        }
    }

    private SstFileWriter nextFile() throws IOException, RocksDBException {
        Files.createDirectories(directory);
        String file = directory.resolve(files.size() + ".sst").toString();
        SstFileWriter next = new SstFileWriter(env, options);
        writer = next;
        bytesOfFile = 0;
        next.open(file);
        files.add(file);
        return next;
    }

    private void endFile() throws RocksDBException {
        SstFileWriter done = writer;
        writer = null;
        if (done != null) {
            try (done) {
                done.finish();
            }
        }
    }

    @Override
    public void finish() {
        try (IngestExternalFileOptions how = new IngestExternalFileOptions().setMoveFiles(true)) {
            endFile();
            if (!files.isEmpty()) {
                db.<@Nullable Void>use(open -> {
                    open.ingestExternalFile(files, how);
                    return null;
                });
                engine.loaded(first, Objects.requireNonNull(last));
            }
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        SstFileWriter unfinished = writer;
        writer = null;
        if (unfinished != null) {
            unfinished.close();
        }
        env.close();
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private RuntimeException failure(Exception cause) {
        return engine.failed("cannot load rows through " + directory, cause);
    }
}
