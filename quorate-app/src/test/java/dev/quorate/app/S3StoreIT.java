package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.types.Bytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/// Objects in a real S3 server, and in one that throttles.
@Tag("full")
@Tag("needs:QUORATE_TEST_WEED")
class S3StoreIT {
    private static final Bytes FIRST = Bytes.utf8("first");

    @TempDir private Path directory;

    @Test
    void objectsAreCreatedOnceListedInPagesAndUploadedInParts() throws Exception {
        try (LocalS3 server = new LocalS3(directory);
                S3Client client = server.client()) {
            ObjectStore store = LocalS3.open("Sicherung é/a+b");
            assertThat(store.create("one", FIRST)).isTrue();
            assertThat(store.create("one", Bytes.utf8("second"))).isFalse();
            assertThat(store.create("one", FIRST)).as("a retry").isTrue();
            assertThat(store.read("one")).isEqualTo(FIRST);
            assertThat(store.read("none")).isNull();

            byte[] large = new byte[33 << 20];
            new Random(1).nextBytes(large);
            assertThat(store.create("large", Bytes.wrap(large))).isTrue();
            assertThat(store.create("one", Bytes.wrap(large))).isFalse();
            assertThat(store.read("large")).isEqualTo(Bytes.wrap(large));
            assertThat(store.read("one")).isEqualTo(FIRST);

            List<String> names = IntStream.range(1_000, 2_010).mapToObj(Integer::toString).toList();
            for (String name : names) {
                store.folder("many").create(name, Bytes.EMPTY);
            }
            assertThat(store.folder("many").list())
                    .extracting(ObjectStore.Listed::name)
                    .isEqualTo(names);
            assertThat(store.folder("many").list("1500", 2))
                    .extracting(ObjectStore.Listed::name)
                    .containsExactly("1501", "1502");
            store.delete("one");
            assertThat(store.folder("many").parent().list())
                    .extracting(ObjectStore.Listed::name)
                    .containsExactly("large", "many");

            for (String key : List.of("own/killed", "own/foreign", "other/running")) {
                client.createMultipartUpload(begin -> begin.bucket(LocalS3.BUCKET).key(key));
            }
            LocalS3.open("own")
                    .abortWrites(1_000 * (System.currentTimeMillis() + 60_000), "killed"::equals);
            assertThat(client.listMultipartUploads(list -> list.bucket(LocalS3.BUCKET)).uploads())
                    .extracting(upload -> upload.key())
                    .containsExactlyInAnyOrder("own/foreign", "other/running");
        }
    }

    /// Consoles create an object with the name of a folder, which servers list in two ways.
    @Test
    void theMarkerOfAFolderIsNotListed() throws Exception {
        Properties before = (Properties) System.getProperties().clone();
        byte[] page =
                """
                <ListBucketResult>
                  <Contents><Key>prefix/</Key><Size>0</Size>%1$s</Contents>
                  <Contents><Key>prefix/one</Key><Size>1</Size>%1$s</Contents>
                  <CommonPrefixes><Prefix>prefix/</Prefix></CommonPrefixes>
                  <CommonPrefixes><Prefix>prefix/two/</Prefix></CommonPrefixes>
                </ListBucketResult>\
                """
                        .formatted("<LastModified>2026-01-05T03:00:00Z</LastModified>")
                        .getBytes(UTF_8);
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, page.length);
                    exchange.getResponseBody().write(page);
                    exchange.close();
                });
        server.start();
        try {
            LocalS3.configure("http://127.0.0.1:" + server.getAddress().getPort());
            assertThat(LocalS3.open("prefix").list())
                    .extracting(ObjectStore.Listed::name)
                    .containsExactly("one", "two");
        } finally {
            server.stop(0);
            System.setProperties(before);
        }
    }

    @Test
    void throttlingIsRetriedAndErrorsRepeatNoCredentials() throws Exception {
        Properties before = (Properties) System.getProperties().clone();
        ArrayDeque<String> errors =
                new ArrayDeque<>(
                        List.of(
                                "503 SlowDown",
                                "500 InternalError",
                                "200 OK",
                                "403 InvalidAccessKeyId"));
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String[] error = errors.remove().split(" ", 2);
                    exchange.getRequestBody().readAllBytes();
                    byte[] body =
                            "<Error><Code>%s</Code><Message>%s</Message></Error>"
                                    .formatted(error[1], LocalS3.KEY_ID)
                                    .getBytes(UTF_8);
                    exchange.sendResponseHeaders(Integer.parseInt(error[0]), body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        try {
            LocalS3.configure("http://127.0.0.1:" + server.getAddress().getPort());
            ObjectStore store = LocalS3.open("prefix");

            assertThat(store.create("one", FIRST)).isTrue();
            assertThatThrownBy(() -> store.read("one"))
                    .hasMessageContainingAll(
                            "s3://backups/prefix/one",
                            "403 InvalidAccessKeyId",
                            "check the credentials")
                    .hasMessageNotContaining(LocalS3.KEY_ID)
                    .hasNoCause();
        } finally {
            server.stop(0);
            System.setProperties(before);
        }
    }
}
