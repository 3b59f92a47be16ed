package dev.quorate.app.doctor;

import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.doctor.Examination.ClockOffset;
import dev.quorate.internal.admin.doctor.Examiner;
import dev.quorate.internal.admin.doctor.ProbePacket;
import dev.quorate.internal.admin.http.ReportJson;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Stands in for a node on its ports. Over UDP it answers [ProbePacket]s, with less than it has
/// received. Over TCP it sends its name and snapshot port, reads its clock on request, and accepts
/// the results of other runs. Nothing is authenticated. Thread-safe.
final class ProbeResponder implements Closeable {
    /// `QRDOCTR1`.
    private static final long MAGIC = 0x5152444f43545231L;

    private static final int CLOCK = 1;
    private static final int RESULTS = 2;
    private static final int CLOCK_READS = 5;
    private static final int RESULTS_BYTES_MAX = 1 << 20;
    private static final int CONNECTIONS_MAX = 64;
    private static final int READ_MILLIS = 2_000;
    private static final int DATAGRAM_BYTES = 2_048;
    private static final Pattern NAME = Pattern.compile("[\\w.:%\\[\\]-]{1,256}");

    private final String name;
    private final Consumer<Examination> results;
    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);

    /// What another run has sent about itself.
    record Greeting(String name, int snapshotPort, ClockOffset clock) {}

    /// @param results receives those of other runs, on any thread
    ProbeResponder(String name, Consumer<Examination> results) {
        this.name = name;
        this.results = results;
    }

    /// Answers probes at an address, and returns its port.
    int serveUdp(InetSocketAddress address) throws IOException {
        DatagramSocket socket = new DatagramSocket(address);
        sockets.add(socket);
        Thread.startVirtualThread(() -> answer(socket));
        return socket.getLocalPort();
    }

    private static void answer(DatagramSocket socket) {
        // a longer probe is cut, which leaves its header
        DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_BYTES], DATAGRAM_BYTES);
        while (!socket.isClosed()) {
            try {
                packet.setLength(DATAGRAM_BYTES);
                socket.receive(packet);
                byte[] reply = ProbePacket.reply(packet.getData(), packet.getLength());
                if (reply != null) {
                    socket.send(new DatagramPacket(reply, reply.length, packet.getSocketAddress()));
                }
            } catch (IOException _) {
                // the sender reports the missing reply
            }
        }
    }

    /// Accepts connections at an address, and returns its port.
    int serveTcp(InetSocketAddress address, int snapshotPort) throws IOException {
        ServerSocket server = new ServerSocket();
        sockets.add(server);
        server.setReuseAddress(true);
        server.bind(address);
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket socket = server.accept();
                    connections.acquireUninterruptibly();
                    Thread.startVirtualThread(() -> converse(socket, snapshotPort));
                }
            } catch (IOException _) {
                // closed
            }
        });
        return server.getLocalPort();
    }

    private void converse(Socket socket, int snapshotPort) {
        try (socket) {
            DataOutputStream out = output(socket);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            out.writeLong(MAGIC);
            out.writeUTF(name);
            out.writeShort(snapshotPort);
            out.flush();
            int request = in.read();
            for (int i = 0; request == CLOCK && i < CLOCK_READS; i++, request = in.read()) {
                out.writeLong(Examiner.wallMicros());
                out.flush();
            }
            if (request == RESULTS) {
                String json = new String(in.readNBytes(RESULTS_BYTES_MAX), StandardCharsets.UTF_8);
                results.accept(ReportJson.read(json, Examination.class));
            }
        } catch (IOException _) {
            // a probe of the port, or another protocol
        } finally {
            connections.release();
        }
    }

    /// Reads the greeting and the clock of another run. Sends nothing to another kind of server.
    static Greeting greet(Socket socket) throws IOException {
        DataOutputStream out = output(socket);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        String peer = in.readLong() == MAGIC ? in.readUTF() : "";
        if (!NAME.matcher(peer).matches()) {
            throw new IOException("not a run of quorate doctor");
        }
        int snapshotPort = in.readUnsignedShort();
        ClockOffset clock = readClock(in, out);
        for (int i = 1; i < CLOCK_READS; i++) {
            clock = readClock(in, out).orBetter(clock);
        }
        return new Greeting(peer, snapshotPort, clock);
    }

    private static ClockOffset readClock(DataInputStream in, DataOutputStream out)
            throws IOException {
        long before = Examiner.wallMicros();
        out.write(CLOCK);
        out.flush();
        long remote = in.readLong();
        return ClockOffset.of(before, remote, Examiner.wallMicros());
    }

    /// Sends results to another run, and waits until it has read them.
    static void deliver(Socket socket, Examination own) throws IOException {
        var _ = greet(socket);
        DataOutputStream out = output(socket);
        out.write(RESULTS);
        out.write(ReportJson.write(own).getBytes(StandardCharsets.UTF_8));
        out.flush();
        socket.shutdownOutput();
        var _ = socket.getInputStream().read();
    }

    private static DataOutputStream output(Socket socket) throws IOException {
        socket.setSoTimeout(READ_MILLIS);
        socket.setTcpNoDelay(true);
        return new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
