package dev.quorate.bench;

import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.bench.RespRequest.ReplyReader;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A client that writes one key all the time, and measures how long it had to wait for a success.
/// Like client libraries, it follows `MOVED` and asks another node if its own does not answer.
final class GroupWriter implements Runnable, AutoCloseable {
    /// Between two writes: the nodes need the processors, too.
    private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    private static final int TIMEOUT_MILLIS = 5_000;

    private final List<String> addresses;
    private final byte[] command;
    private int node;
    private @Nullable Socket socket;
    private ReplyReader replies = new ReplyReader(InputStream.nullInputStream());
    private volatile long successNanos = System.nanoTime();
    private volatile long longestNanos;
    private volatile boolean isClosed;

    /// @param addresses `host:port` of every node
    GroupWriter(List<String> addresses, String key) {
        this.addresses = addresses;
        command = ("SET " + key + " value\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    /// One writer for each group of a new cluster.
    static List<GroupWriter> forEachGroup(List<ReadyFile.Node> nodes, int groups) {
        List<String> addresses = nodes.stream().map(ReadyFile.Node::redis).toList();
        return IntStream.range(0, groups)
                .mapToObj(group -> new GroupWriter(addresses, keyOf(group, groups)))
                .toList();
    }

    private static String keyOf(int group, int groups) {
        for (int i = 0; ; i++) {
            String key = "key:" + i;
            if (KeySlot.vshardOf(key.getBytes(StandardCharsets.US_ASCII)).value() % groups
                    == group) {
                return key;
            }
        }
    }

    @Override
    public void run() {
        while (!isClosed) {
            try {
                write();
                long nowNanos = System.nanoTime();
                longestNanos = Math.max(longestNanos, nowNanos - successNanos);
                successNanos = nowNanos;
            } catch (RefusedRequest refused) {
                String[] words = refused.error().split(" ", -1);
                if (words[0].equals("MOVED")) {
                    connectTo(addresses.indexOf(words[2]));
                }
            } catch (IOException gone) {
                connectTo((node + 1) % addresses.size());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        disconnect();
    }

    private void write() throws IOException {
        Socket open = socket;
        if (open == null) {
            open = new Socket();
            socket = open;
            open.setSoTimeout(TIMEOUT_MILLIS);
            open.setTcpNoDelay(true);
            open.connect(RespRequest.address(addresses.get(node)), TIMEOUT_MILLIS);
            replies = new ReplyReader(open.getInputStream());
        }
        open.getOutputStream().write(command);
        replies.next();
    }

    private void connectTo(int other) {
        disconnect();
        node = Math.max(0, other);
    }

    private void disconnect() {
        Socket open = socket;
        socket = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException ignored) {
                // it is not used any more
            }
        }
    }

    /// Forgets the longest time without a success.
    void measure() {
        longestNanos = 0;
    }

    /// Longest time without a success since [#measure], the present one included.
    long longestNanos() {
        return Math.max(longestNanos, System.nanoTime() - successNanos);
    }

    /// When the last write succeeded.
    long successNanos() {
        return successNanos;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
