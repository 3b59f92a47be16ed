package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.kv.rdb.ValueCommands;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The connection of a replica to Redis: first a snapshot, then the commands that change it. One
/// thread reads; others may acknowledge and close.
final class ReplicationLink implements AutoCloseable {
    private static final String MARK_PREFIX = "$EOF:";
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int RESUME_ATTEMPTS_MAX = 60;
    private static final Duration RESUME_PAUSE = Duration.ofSeconds(1);

    private final RedisEndpoint source;
    private volatile RespConnection connection;
    private volatile boolean isClosed;
    private String history = "";
    private long offset;

    ReplicationLink(RedisEndpoint source) {
        this.source = source;
        try {
            this.connection = RespConnection.open(source);
        } catch (IOException e) {
            throw RespConnection.unreachable(source, e);
        }
    }

    /// Fetches a snapshot into a file in `directory`, which disappears when it is closed or the
    /// process ends.
    SnapshotFile fetchSnapshot(Path directory, PrintWriter out) throws IOException {
        FileChannel file =
                FileChannel.open(
                        Files.createTempFile(directory, "quorate-import-", ".rdb"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        try {
            out.println("Waiting for a snapshot of " + source + ".");
            out.flush();
            requestSnapshot();
            receive(file, out);
            return new SnapshotFile(file, "The snapshot of " + source);
        } catch (IOException e) {
            file.close();
            throw new CommandFailure(
                    "The snapshot of %s could not be saved in %s: %s. Nothing was written."
                            .formatted(source, directory, e.getMessage()),
                    e);
        } catch (CommandFailure e) {
            file.close();
            throw e;
        }
    }

    private void requestSnapshot() throws IOException {
        // without them Redis writes the snapshot to its disk, and cannot resume after a failover
        connection.call("replconf", "capa", "eof", "capa", "psync2");
        // otherwise Valkey uses an older format, and fails at the first key that it lacks
        connection.call("replconf", "version", "9.1.0");
        Reply reply = connection.call("psync", "?", -1);
        if (reply instanceof Reply.AnyError error) {
            throw new CommandFailure(
                    ("%s refuses a replica (%s). Its user needs PSYNC and REPLCONF; if the"
                                    + " service has neither, import an RDB file of it.")
                            .formatted(source, error.text().strip()));
        }
        String[] words = Replies.text(reply).split(" ", -1);
        if (words.length != 3 || !words[0].equals("FULLRESYNC")) {
            throw new IOException("unexpected reply to PSYNC");
        }
        history = words[1];
        offset = RespConnection.number(words[2]);
    }

    /// A snapshot has its length in front, or a random mark in front and at its end. Redis sends
    /// nothing after the mark until the first acknowledgement.
    private void receive(FileChannel file, PrintWriter out) throws IOException {
        String header = connection.line();
        boolean isMarked = header.startsWith(MARK_PREFIX);
        long length = isMarked ? Long.MAX_VALUE : RespConnection.number(header.substring(1));
        ByteBuffer mark =
                StandardCharsets.ISO_8859_1.encode(
                        isMarked ? header.substring(MARK_PREFIX.length()) : "");
        byte[] chunk = new byte[CHUNK_BYTES];
        try (PhaseProgress progress = new PhaseProgress(out, "Receiving", length)) {
            for (long done = 0; done < length; ) {
                int count =
                        connection.readSome(chunk, 0, (int) Math.min(CHUNK_BYTES, length - done));
                for (ByteBuffer rest = ByteBuffer.wrap(chunk, 0, count); rest.hasRemaining(); ) {
                    done += file.write(rest);
                }
                progress.show(done, done, "bytes");
                if (isMarked && endsWith(file, done, mark)) {
                    file.truncate(done - mark.remaining());
                    return;
                }
            }
        }
    }

    private static boolean endsWith(FileChannel file, long size, ByteBuffer mark)
            throws IOException {
        ByteBuffer end = ByteBuffer.allocate(mark.remaining());
        return size >= end.capacity()
                && file.read(end, size - end.capacity()) == end.capacity()
                && end.flip().equals(mark);
    }

    /// The replication offset after the last command that was returned.
    long offset() {
        return offset;
    }

    /// Waits for the next command, also across a lost connection.
    ///
    /// @throws CommandFailure if Redis can no longer send all commands
    List<Bytes> next() {
        for (int attempt = 0; ; attempt++) {
            try {
                if (attempt > 0) {
                    resume();
                }
                long before = connection.position();
                List<Bytes> command = Replies.strings(connection.read());
                offset += connection.position() - before;
                return command;
            } catch (IOException e) {
                connection.close();
                if (isClosed || attempt == RESUME_ATTEMPTS_MAX) {
                    throw new CommandFailure(
                            "The connection to %s is lost (%s)."
                                    .formatted(source, RespConnection.describe(e)),
                            e);
                }
                LockSupport.parkNanos(attempt == 0 ? 0 : RESUME_PAUSE.toNanos());
            }
        }
    }

    private void resume() throws IOException {
        RespConnection fresh = RespConnection.open(source);
        try {
            fresh.call("replconf", "capa", "eof", "capa", "psync2");
            Reply reply = fresh.call("psync", history, offset + 1);
            if (reply instanceof Reply.AnyError error) {
                throw new IOException(error.text());
            }
            String[] words = Replies.text(reply).split(" ", -1);
            if (!words[0].equals("CONTINUE")) {
                throw new CommandFailure(
                        ("The connection to %s was lost, and Redis no longer has the changes since"
                                        + " then: it was restarted, or its repl-backlog-size is"
                                        + " too small.")
                                .formatted(source));
            }
            history = words.length > 1 ? words[1] : history;
        } catch (IOException | CommandFailure e) {
            fresh.close();
            throw e;
        }
        connection = fresh;
        if (isClosed) {
            fresh.close();
        }
    }

    /// Reports an offset to Redis, which disconnects a replica that stays silent.
    void acknowledge(long copiedOffset) {
        try {
            connection.send(List.of(ValueCommands.words("replconf", "ack", copiedOffset)));
        } catch (IOException _) {
            // the reading thread gets the failure, too
        }
    }

    /// Ends the replication; may be repeated.
    void disconnect() {
        isClosed = true;
        connection.close();
    }

    @Override
    public void close() {
        disconnect();
    }
}
