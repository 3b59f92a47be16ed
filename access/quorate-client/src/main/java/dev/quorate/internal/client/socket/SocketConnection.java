package dev.quorate.internal.client.socket;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// One blocking socket, with a thread that reads and one that writes. Thread-safe.
final class SocketConnection {
    private static final int CONNECT_MILLIS = 5_000;

    /// For an address after which the name has others.
    private static final int FIRST_CONNECT_MILLIS = 1_500;

    private static final int BUFFER_BYTES = 32 << 10;

    private final String address;
    private final @Nullable Supplier<SSLContext> tls;
    private final ObjIntConsumer<byte[]> received;
    private final BiConsumer<String, Boolean> ended;
    private volatile Socket plain = new Socket(Proxy.NO_PROXY);
    private volatile boolean isClosed;
    private final BlockingQueue<byte[]> unsent = new LinkedBlockingQueue<>();
    private final Thread writer;

    /// @param ended called with the cause, and whether it is permanent. May be called twice
    SocketConnection(
            String address,
            @Nullable Supplier<SSLContext> tls,
            ObjIntConsumer<byte[]> received,
            BiConsumer<String, Boolean> ended) {
        this.address = address;
        this.tls = tls;
        this.received = received;
        this.ended = ended;
        writer = ClientDriver.daemon("quorate-client-write-" + address, this::connectAndWrite);
    }

    void start() {
        writer.start();
    }

    void send(byte[] bytes) {
        unsent.add(bytes);
    }

    /// Closes the socket below TLS, whose own close could block.
    void close() {
        isClosed = true;
        writer.interrupt();
        try {
            plain.close();
        } catch (IOException _) {
            // the socket is released nevertheless
        }
    }

    private void connectAndWrite() {
        try {
            Socket socket = connect();
            InputStream in = socket.getInputStream();
            ClientDriver.daemon("quorate-client-read-" + address, () -> read(in)).start();
            OutputStream out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
            while (true) {
                for (byte[] next = unsent.take(); next != null; next = unsent.poll()) {
                    out.write(next);
                }
                out.flush();
            }
        } catch (IOException | RuntimeException failure) {
            fail(failure);
        } catch (InterruptedException _) {
            // the core has forgotten this connection
        }
    }

    private Socket connect() throws IOException {
        InetSocketAddress target = ClientDriver.parse(address);
        connectToAny(target);
        if (tls == null) {
            return plain;
        }
        SSLSocket secured =
                (SSLSocket)
                        tls.get()
                                .getSocketFactory()
                                .createSocket(
                                        plain, target.getHostString(), target.getPort(), true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }

    /// Tries the addresses of the name in random order, which also spreads the clients.
    private void connectToAny(InetSocketAddress target) throws IOException {
        List<InetAddress> all =
                new ArrayList<>(List.of(InetAddress.getAllByName(target.getHostString())));
        Collections.shuffle(all);
        for (Iterator<InetAddress> next = all.iterator(); ; ) {
            InetSocketAddress one = new InetSocketAddress(next.next(), target.getPort());
            try {
                if (isClosed) {
                    throw new SocketException("the connection is closed");
                }
                plain.setTcpNoDelay(true);
                plain.connect(one, next.hasNext() ? FIRST_CONNECT_MILLIS : CONNECT_MILLIS);
                return;
            } catch (IOException failure) {
                plain.close();
                if (isClosed || !next.hasNext()) {
                    throw failure;
                }
                plain = new Socket(Proxy.NO_PROXY);
            }
        }
    }

    private void read(InputStream in) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                received.accept(buffer, length);
            }
            ended.accept(
                    "it has closed the connection" + (tls == null ? ", or needs TLS" : ""), false);
        } catch (IOException | RuntimeException failure) {
            fail(failure);
        }
    }

    private void fail(Exception failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof CertificateException) {
            ended.accept("its certificate is not accepted: " + cause.getMessage(), true);
        } else {
            ended.accept(
                    failure
                            + (failure instanceof SSLException
                                    ? "; check that this port has TLS"
                                    : ""),
                    false);
        }
    }
}
