package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.kv.rdb.ListpackLayout;
import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.rdb.RdbWriter;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One export: writes all keys of a cluster to an RDB file, and compares the file with the cluster.
public final class RedisExport {
    private static final int BUFFER_BYTES = 256 * 1024;

    private final RedisEndpoint source;
    private final PrintWriter out;
    private final Findings different = new Findings(Findings.SHOWN_MAX);
    private final Findings ambiguous = new Findings(Findings.SHOWN_MAX);
    private final @Nullable ListpackLayout layout;
    private long exportedCount;

    /// @param source the plain port of the cluster
    /// @param layout of the server that will load the file; null if it is unknown
    public RedisExport(RedisEndpoint source, @Nullable ListpackLayout layout, PrintWriter out) {
        this.layout = layout;
        this.source = source;
        this.out = out;
    }

    /// Writes the file, which only its owner may read. It gets its name when it is complete.
    ///
    /// @return false if it differs from the cluster, as after writes during the export, or if it
    ///   depends on a layout that is unknown
    public boolean toFile(Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure("The directory " + directory + " does not exist.");
        }
        try (ParallelClients clients = new ParallelClients(source)) {
            Path partial = Files.createTempFile(directory, "quorate-export-", ".partial");
            partial.toFile().deleteOnExit(); // also after Ctrl-C
            try {
                long startNanos = System.nanoTime();
                write(clients, partial, file);
                DurableFiles.rename(partial, file);
                out.printf(
                        "Wrote %,d keys to %s (%,d bytes) in %.1f s.%n",
                        exportedCount,
                        file,
                        Files.size(file),
                        RedisImport.secondsSince(startNanos));
                out.flush();
            } finally {
                Files.deleteIfExists(partial);
            }
            compare(clients, file);
        }
        different.print(out, "Different in the cluster now");
        ambiguous.print(out, "Readable only by current servers");
        if (ambiguous.count() > 0) {
            out.println(
                    "The file is right for Redis 8.8 and Valkey 9.1, but a server from before May"
                        + " 2026 crashes when it reads these keys. Export again with --listpacks"
                        + " old for such a server, or confirm with --listpacks current.");
            out.flush();
        }
        return different.count() == 0 && ambiguous.count() == 0;
    }

    private void write(ParallelClients clients, Path partial, Path file) {
        Map<Integer, Long> sizes = sizes(clients.first());
        long total = sizes.values().stream().mapToLong(Long::longValue).sum();
        try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE);
                PhaseProgress progress = new PhaseProgress(out, "Writing", total)) {
            OutputStream bytes =
                    new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
            RdbWriter writer =
                    new RdbWriter(
                            bytes, Objects.requireNonNullElse(layout, ListpackLayout.CURRENT));
            for (int database : sizes.keySet()) {
                new NameBatches()
                        .forEach(
                                KeyReader.names(clients.first(), database),
                                names -> {
                                    List<RdbKey> keys = read(clients, database, names);
                                    keys.forEach(key -> append(writer, key));
                                    progress.show(exportedCount, exportedCount, "keys");
                                    return keys;
                                });
            }
            writer.finish();
            channel.force(true);
        } catch (IOException e) {
            throw unwritable(file, e);
        } catch (UncheckedIOException e) {
            throw unwritable(file, Objects.requireNonNull(e.getCause()));
        }
    }

    private static CommandFailure unwritable(Path file, IOException cause) {
        return new CommandFailure(file + " cannot be written: " + cause.getMessage() + ".", cause);
    }

    /// The number of keys in each database that has some.
    private static Map<Integer, Long> sizes(RetryingClient client) {
        Map<Integer, Long> sizes = new TreeMap<>();
        for (int database = 0; database < KeyFit.DATABASES && client.has(database); database++) {
            long size = Replies.number(client.call(database, "dbsize"));
            if (size > 0) {
                sizes.put(database, size);
            }
        }
        return sizes;
    }

    private static List<RdbKey> read(ParallelClients clients, int database, List<Bytes> names) {
        return clients.divide(
                names,
                name -> name,
                (client, part) -> List.copyOf(KeyReader.read(client, database, part).values()));
    }

    private void append(RdbWriter writer, RdbKey key) {
        if (key.value() instanceof RdbValue.Unsupported(String type)) {
            different.add(new KeyProblem(key, "is left out: it is a " + type));
            return;
        }
        if (layout == null && ListpackLayout.affects(key.value())) {
            ambiguous.add(new KeyProblem(key, "has a field or value of 16,378 or 2,097,146 bytes"));
        }
        try {
            writer.write(key);
            exportedCount++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compare(ParallelClients clients, Path file) throws IOException {
        long startNanos = System.nanoTime();
        try (SnapshotFile written = SnapshotFile.open(file)) {
            written.read(
                    out,
                    "Comparing",
                    keys ->
                            clients.divide(keys, RdbKey::name, KeyComparison::differences)
                                    .forEach(different::add));
        }
        long present = sizes(clients.first()).values().stream().mapToLong(Long::longValue).sum();
        out.printf(
                "Compared %,d keys in %.1f s: %s. The cluster now has %,d keys.%n",
                exportedCount,
                RedisImport.secondsSince(startNanos),
                different.count() == 0 ? "all are equal" : "some differ",
                present);
    }
}
