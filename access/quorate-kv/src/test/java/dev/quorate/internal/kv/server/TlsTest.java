package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Encrypted connections of Redis clients.
@Tag("full")
class TlsTest {
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir private Path directory;

    /// A new key with a certificate that it has signed itself; also writes them as PEM files.
    private KeyStore identity(String name, String... options) throws Exception {
        Path file = directory.resolve(name + ".p12");
        String command =
                "-genkeypair -alias a -dname CN=%s -ext san=ip:127.0.0.1 -storepass %s"
                        .formatted(name, new String(PASSWORD));
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> words = new ArrayList<>(List.of(keytool.toString()));
        words.addAll(List.of(command.split(" ", -1)));
        words.addAll(List.of("-keystore", file.toString()));
        words.addAll(options.length == 0 ? List.of("-keyalg", "EC") : List.of(options));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .doesNotContain("error");
        assertThat(process.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD);
        }
        write(name + ".cert", "CERTIFICATE", store.getCertificate("a").getEncoded());
        write(name + ".key", "PRIVATE KEY", store.getKey("a", PASSWORD).getEncoded());
        return store;
    }

    private void write(String file, String type, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(
                directory.resolve(file),
                "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n".formatted(type, text));
    }

    private TlsFiles files(String name, Path clientAuthority) throws IOException {
        return TlsFiles.load(
                directory.resolve(name + ".cert"),
                directory.resolve(name + ".key"),
                clientAuthority);
    }

    /// Connects a client that trusts the server's certificate.
    private static SSLSocket connect(InetSocketAddress address, KeyStore own, KeyStore server)
            throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("server", server.getCertificate("a"));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(own, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(address.getAddress(), address.getPort());
        socket.startHandshake();
        return socket;
    }

    @Test
    void clientsUseTlsAndSeeNewCertificates() throws Exception {
        KeyStore first = identity("first");
        TlsFiles files = files("first", null);
        ListenerOptions options = ListenerOptions.at("127.0.0.1", 0).withTls(files);
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, options)) {
            try (Client client = new Client(connect(server.address(), first, first))) {
                String large = "x".repeat(500_000);
                assertThat(client.call("SET a " + large)).isEqualTo("+OK");
                assertThat(client.call("GET a")).isEqualTo(large);
            }
            try (Client plain = new Client(server.address())) {
                plain.send("GET a");
                assertThatThrownBy(plain::read).isInstanceOf(Exception.class);
            }

            KeyStore second = identity("second");
            for (String kind : List.of(".cert", ".key")) {
                Path target = directory.resolve("first" + kind);
                Files.writeString(target, Files.readString(directory.resolve("second" + kind)));
                Files.setLastModifiedTime(target, FileTime.fromMillis(1));
            }
            files.reload();

            try (SSLSocket socket = connect(server.address(), first, second)) {
                X509Certificate shown =
                        (X509Certificate) socket.getSession().getPeerCertificates()[0];
                assertThat(shown.getSubjectX500Principal().getName()).isEqualTo("CN=second");
            }
        }
    }

    @Test
    @Tag("full")
    void filesThatWouldFailEachHandshakeDoNotReplaceWorkingOnes() throws Exception {
        identity("used");
        identity("next");
        identity("rsa", "-keyalg", "RSA", "-keysize", "2048");
        identity("expired", "-keyalg", "EC", "-startdate", "-9d", "-validity", "1");
        identity("early", "-keyalg", "EC", "-startdate", "+9d");
        TlsFiles files = files("used", null);
        Object working = files.context();

        for (String other : List.of("next", "rsa")) {
            install(other, ".cert");
            files.reload();
            assertThat(files.context()).as(other).isSameAs(working);
            assertThatThrownBy(() -> files("used", null)).hasMessageContaining("another key");
        }
        for (String invalid : List.of("expired", "early")) {
            install(invalid, ".cert", ".key");
            files.reload();
            assertThat(files.context()).as(invalid).isSameAs(working);
        }

        install("rsa", ".cert", ".key");
        files.reload();
        assertThat(files.context()).isNotSameAs(working);
        assertThat(files.chain().getFirst().getSubjectX500Principal()).hasToString("CN=rsa");
    }

    private void install(String name, String... kinds) throws IOException {
        for (String kind : kinds) {
            Path target = directory.resolve("used" + kind);
            Files.writeString(target, Files.readString(directory.resolve(name + kind)));
            Files.setLastModifiedTime(target, FileTime.fromMillis(1));
        }
    }

    @Test
    void clientsNeedCertificatesIfTheirIssuersAreNamed() throws Exception {
        KeyStore own = identity("server");
        KeyStore known = identity("known");
        KeyStore unknown = identity("unknown");
        ListenerOptions options =
                ListenerOptions.at("127.0.0.1", 0)
                        .withTls(files("server", directory.resolve("known.cert")));
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, options)) {
            try (Client client = new Client(connect(server.address(), known, own))) {
                assertThat(client.call("PING")).isEqualTo("+PONG");
            }
            assertThatThrownBy(
                            () -> {
                                // the refusal may arrive after the handshake
                                Client client = new Client(connect(server.address(), unknown, own));
                                client.call("PING");
                            })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void onlyAClientCertificateReplacesProtectedMode() throws Exception {
        identity("a");
        ListenerOptions plain = ListenerOptions.at("127.0.0.1", 0);

        assertThat(plain.withTls(files("a", null)).refusesOtherHosts()).isTrue();
        assertThat(plain.withTls(files("a", directory.resolve("a.cert"))).refusesOtherHosts())
                .isFalse();
    }

    @Test
    void invalidFilesAreNamed() throws Exception {
        identity("a");
        Files.writeString(directory.resolve("a.key"), "no key");
        assertThatThrownBy(() -> files("a", null))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("a.key for Redis clients cannot be used: ");
    }
}
