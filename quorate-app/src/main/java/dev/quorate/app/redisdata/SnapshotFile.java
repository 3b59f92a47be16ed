package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.kv.rdb.RdbException;
import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbReader;
import dev.quorate.internal.kv.rdb.RdbVerifier;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// An RDB file, perhaps in gzip, that is read several times. It stays open, so all passes see the
/// same content even if Redis replaces the file meanwhile.
final class SnapshotFile implements AutoCloseable {
    private static final int SMALL_BATCH_BYTES = 4 * 1024 * 1024;
    private static final int SMALL_BATCH_KEYS = 2_000;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final short GZIP_MARK = 0x1f8b;

    /// How to get an RDB file.
    static final String REMEDY =
            "`redis-cli --rdb dump.rdb` fetches an RDB file from a running Redis";

    private final FileChannel channel;
    private final String name;

    /// @param name for messages
    SnapshotFile(FileChannel channel, String name) {
        this.channel = channel;
        this.name = name;
    }

    static SnapshotFile open(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new CommandFailure(
                    Files.isDirectory(file)
                            ? "%s is a directory: give an RDB file. If it holds an append-only file (AOF): %s."
                                    .formatted(file, REMEDY)
                            : file + " cannot be read twice: save its content in a file first.");
        }
        return new SnapshotFile(FileChannel.open(file), file.toString());
    }

    /// How the keys are read.
    ///
    /// @param batchKeysMax keys that are passed on together
    /// @param batchBytes the weight at which a batch ends
    /// @param verifies whether [RdbVerifier] confirms each
    record Pass(String phase, int batchKeysMax, long batchBytes, boolean verifies) {}

    /// Passes all keys on, in small batches, and confirms each.
    RdbReader read(PrintWriter out, String phase, Consumer<List<RdbKey>> batches) {
        return read(
                out,
                new Pass(phase, SMALL_BATCH_KEYS, SMALL_BATCH_BYTES, /* verifies= */ true),
                batches);
    }

    /// Passes all keys on, in batches of one database, and shows the progress.
    ///
    /// @return the reader at its end, which has what the file contains besides keys
    /// @throws CommandFailure if the file is no intact RDB file
    RdbReader read(PrintWriter out, Pass pass, Consumer<List<RdbKey>> batches) {
        try (PhaseProgress progress = new PhaseProgress(out, pass.phase(), channel.size());
                InputStream content = content();
                InputStream again = content()) {
            RdbReader reader = new RdbReader(content);
            RdbVerifier verifier = new RdbVerifier(again);
            RdbKey key = reader.next();
            for (long count = 0; key != null; ) {
                List<RdbKey> batch = new ArrayList<>();
                int database = key.database();
                for (long bytes = 0; key != null && key.database() == database; ) {
                    batch.add(pass.verifies() ? verifier.verified(key, reader) : key);
                    bytes += key.weightBytes();
                    key = reader.next();
                    if (batch.size() == pass.batchKeysMax() || bytes >= pass.batchBytes()) {
                        break;
                    }
                }
                batches.accept(batch);
                count += batch.size();
                progress.show(channel.position(), count, "keys");
            }
            return reader;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /// See [RdbReader#streamDatabase].
    int streamDatabase() {
        try (InputStream content = content()) {
            RdbReader reader = new RdbReader(content);
            var _ = reader.next(); // the properties precede the first key
            return reader.streamDatabase();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private CommandFailure failure(IOException cause) {
        String predicate =
                switch (cause) {
                    case RdbException e when e.reason() == RdbException.Reason.UNSUPPORTED ->
                            e.getMessage() + ". Give an RDB file, plain or in gzip; " + REMEDY;

                    case RdbException e -> e.getMessage() + ". Copy it again; " + REMEDY;
                    case EOFException _ -> "is truncated: its gzip data ends early";
                    case ZipException e -> "is damaged: " + e.getMessage() + " (gzip)";
                    default -> "cannot be read: " + cause.getMessage();
                };
        return new CommandFailure(name + " " + predicate + ".", cause);
    }

    /// Reads the file at a position of its own, and leaves it open.
    private final class FileView extends InputStream {
        private long position;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = channel.position(position).read(ByteBuffer.wrap(target, offset, length));
            position += Math.max(0, count);
            return count;
        }
    }

    private InputStream content() throws IOException {
        ByteBuffer start = ByteBuffer.allocate(Short.BYTES);
        boolean isGzip = channel.read(start, 0) == Short.BYTES && start.getShort(0) == GZIP_MARK;
        InputStream bytes = new FileView();
        return isGzip ? new GZIPInputStream(bytes, BUFFER_BYTES) : bytes;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
