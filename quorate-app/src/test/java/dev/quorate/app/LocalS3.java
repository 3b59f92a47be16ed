package dev.quorate.app;

import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import software.amazon.awssdk.services.s3.S3Client;

/// A SeaweedFS server on loopback, with made-up credentials. While it is open, this JVM and the
/// node processes that it starts are configured for it, and ask no instance metadata service.
final class LocalS3 implements AutoCloseable {
    static final String KEY_ID = "made-up-key-id";
    static final String SECRET = "made-up-secret";
    static final String BUCKET = "backups";

    private static final String NODE_OPTIONS = "quorate.node.options";

    private final Path directory;
    private final List<String> command = new ArrayList<>();
    private final Properties before = (Properties) System.getProperties().clone();
    private final String endpoint;
    private Process process;

    LocalS3(Path directory) throws IOException {
        this(directory, "127.0.0.1");
    }

    /// @param host an address of this process in a [MachineNetwork]
    LocalS3(Path directory, String host) throws IOException {
        this.directory = Files.createDirectories(directory);
        FreePorts ports = new FreePorts(new Random());
        command.add(System.getenv().getOrDefault("QUORATE_TEST_WEED", "weed"));
        command.addAll(
                List.of(
                        "server",
                        "-dir=" + directory,
                        "-ip=" + host,
                        "-s3",
                        "-master.volumeSizeLimitMB=64",
                        "-volume.max=50",
                        "-s3.port.iceberg=0"));
        int port = 0;
        for (String part : List.of("master", "volume", "filer", "s3")) {
            port = ports.any();
            command.addAll(
                    List.of(
                            "-" + part + ".port=" + port,
                            "-" + part + ".port.grpc=" + ports.any()));
        }
        endpoint = "http://" + host + ":" + port;
        start();
    }

    /// Makes this JVM, and the nodes that start from now on, use a server.
    static void configure(String endpoint) {
        Map<String, String> settings =
                Map.of(
                        "aws.endpointUrlS3", endpoint,
                        "aws.region", "us-east-1",
                        "aws.accessKeyId", KEY_ID,
                        "aws.secretAccessKey", SECRET,
                        "aws.disableEc2Metadata", "true");
        settings.forEach((name, value) -> {
            System.setProperty(name, value);
            System.setProperty(
                    NODE_OPTIONS,
                    System.getProperty(NODE_OPTIONS, "") + " -D" + name + "=" + value);
        });
    }

    /// The JVM options with which a node uses the server.
    static List<String> nodeOptions() {
        return List.of(System.getProperty(NODE_OPTIONS).strip().split(" +"));
    }

    /// Starts the server, and waits until it has the bucket and stores objects.
    void start() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        directory.resolve("weed.log").toFile()));
        builder.environment().put("AWS_ACCESS_KEY_ID", KEY_ID);
        builder.environment().put("AWS_SECRET_ACCESS_KEY", SECRET);
        process = builder.start();
        configure(endpoint);
        try (S3Client client = client()) {
            await("SeaweedFS is ready")
                    .atMost(Clusters.READY)
                    .ignoreExceptions()
                    .until(() -> {
                        if (client.listBuckets().buckets().isEmpty()) {
                            client.createBucket(bucket -> bucket.bucket(BUCKET));
                        }
                        return open("ready")
                                .create("" + process.pid(), Bytes.wrap(new byte[10_000]));
                    });
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    S3Client client() {
        return S3Client.builder()
                .endpointOverride(URI.create(endpoint))
                .forcePathStyle(true)
                .build();
    }

    static ObjectStore open(String prefix) throws IOException {
        return TargetAddress.parse("s3://" + BUCKET + "/" + prefix, null).open();
    }

    /// `kill -9`.
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
        System.setProperties(before);
    }
}
