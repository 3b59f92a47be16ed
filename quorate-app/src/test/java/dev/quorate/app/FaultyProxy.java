package dev.quorate.app;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Forwards connections on loopback, and spoils some replies of commands that were executed.
final class FaultyProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

    /// @param replacement empty to cut the connection
    private record Fault(String reply, String replacement) {}

    FaultyProxy(int port) throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                    Thread.startVirtualThread(() -> forward(client, server, false));
                    Thread.startVirtualThread(() -> forward(server, client, true));
                }
            } catch (IOException _) {
                // closed
            }
        });
    }

    /// Replaces the next such reply, after the earlier faults.
    void replace(String reply, String replacement) {
        faults.add(new Fault(reply + "\r\n", replacement + "\r\n"));
    }

    /// Cuts the connection instead of the next such reply, after the earlier faults.
    void cutAt(String reply) {
        faults.add(new Fault(reply + "\r\n", ""));
    }

    boolean hasFaultsLeft() {
        return !faults.isEmpty();
    }

    String url() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void forward(Socket from, Socket to, boolean isReply) {
        byte[] buffer = new byte[64 * 1024];
        try (from;
                to) {
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                String text = new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
                Fault fault = isReply ? faults.peek() : null;
                if (fault != null && text.contains(fault.reply()) && faults.remove(fault)) {
                    if (fault.replacement().isEmpty()) {
                        return;
                    }
                    text = text.replace(fault.reply(), fault.replacement());
                }
                to.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException _) {
            // one side has closed its connection
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
