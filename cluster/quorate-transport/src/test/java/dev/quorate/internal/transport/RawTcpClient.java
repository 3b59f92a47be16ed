package dev.quorate.internal.transport;

import dev.quorate.types.Bytes;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// TLS client over TCP that may violate the protocol. It trusts every server and resumes its TLS
/// sessions.
final class RawTcpClient {
    private static final int WAIT_MILLIS = 10_000;

    private final SSLContext tls;

    /// @param identity null for a client without a certificate
    RawTcpClient(@Nullable NodeIdentity identity) {
        try {
            tls = SSLContext.getInstance("TLSv1.3");
            TrustManager[] all = InsecureTrustManagerFactory.INSTANCE.getTrustManagers();
            tls.init(identity == null ? null : keys(identity), all, null);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Connects and sends bytes, then reads until the server closes the connection.
    ///
    /// @return number of bytes received
    int exchange(InetSocketAddress to, ByteBuffer... bytes) throws IOException {
        int received = 0;
        try (SSLSocket socket = connect(to)) {
            OutputStream out = socket.getOutputStream();
            for (ByteBuffer part : bytes) {
                out.write(Bytes.read(part.duplicate(), part.remaining()).toByteArray());
            }
            out.flush();
            InputStream in = socket.getInputStream();
            while (in.read() >= 0) {
                received++;
            }
        } catch (SocketTimeoutException open) {
            throw open;
        } catch (IOException refused) {
            // in TLS 1.3 the alert may arrive at any of these steps; the server reports the reason
            return received;
        }
        return received;
    }

    /// Opens a connection; the server may not have finished the handshake yet.
    SSLSocket connect(InetSocketAddress to) throws IOException {
        SSLSocket socket =
                (SSLSocket) tls.getSocketFactory().createSocket(to.getAddress(), to.getPort());
        socket.setSoTimeout(WAIT_MILLIS);
        return socket;
    }

    private static KeyManager[] keys(NodeIdentity identity)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setKeyEntry(
                "key",
                identity.key(),
                new char[0],
                identity.chain().toArray(new X509Certificate[0]));
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, new char[0]);
        return factory.getKeyManagers();
    }
}
