package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.admin.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/// The Debian package that the profiles `full` and `release` make, installed in a directory.
@Tag("full")
@Tag("needs:root")
class DebianPackageIT {
    private static final String ACCOUNT = "root:x:0:0::/root:/bin/sh\n";

    @TempDir private Path directory;
    private Path root;
    private Path packageFile;
    private String architecture;

    @BeforeEach
    void prepare() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), "this system has no dpkg");
        root = Files.createDirectory(directory.resolve("root"));
        architecture = run("dpkg", "--print-architecture").strip();
        packageFile = builtPackage();
    }

    /// The package for this machine.
    static Path builtPackage() throws IOException {
        byte[] architecture =
                new ProcessBuilder("dpkg", "--print-architecture")
                        .start()
                        .getInputStream()
                        .readAllBytes();
        Path built =
                Path.of(
                        "target",
                        "quorate_%s_%s.deb"
                                .formatted(
                                        BuildVersion.current().replace("-SNAPSHOT", "~snapshot"),
                                        new String(architecture, UTF_8).strip()));
        assumeTrue(Files.exists(built), "packages need -Pfull, without -Dfast");
        return built.toAbsolutePath();
    }

    @Test
    void packageHasAllFiles() throws Exception {
        run("dpkg-deb", "--extract", packageFile.toString(), root.toString());

        assertThat(Files.readSymbolicLink(root.resolve("usr/bin/quorate")))
                .hasToString("/opt/quorate/bin/quorate");
        assertThat(root.resolve("opt/quorate/bin/quorate")).isExecutable();
        assertThat(root.resolve("usr/lib/systemd/system/quorate.service"))
                .content()
                .contains("ExecStart=/opt/quorate/bin/quorate start", "/etc/default/quorate");
        assertThat(run("dpkg-deb", "--field", packageFile.toString()))
                .contains("Package: quorate", "Architecture: " + architecture, "libstdc++6");
        // RocksDB, QUIC and epoll, for this processor only
        assertThat(root.resolve("opt/quorate/lib/native").toFile().list()).hasSize(3);
        assertThat(root.resolve("usr/share/doc/quorate/copyright"))
                .content()
                .contains("Apache License", "logback-core", "LICENSE.quiche.txt", "Zstandard");
        assertThat(run("zcat", root.resolve("usr/share/doc/quorate/changelog.gz").toString()))
                .startsWith("quorate (");
        assertThat(run(root.resolve("opt/quorate/bin/quorate").toString(), "--version"))
                .startsWith("quorate ");
    }

    @Test
    void updatesKeepConfigurationAndData() throws Exception {
        install();
        Path home = root.resolve("var/lib/quorate");
        assertThat(root.resolve("etc/passwd"))
                .content()
                .startsWith(ACCOUNT)
                .containsPattern("quorate:[^:]*:\\d+:\\d+::/var/lib/quorate:/usr/sbin/nologin");
        assertThat(Files.getAttribute(home, "unix:uid")).isNotEqualTo(0);
        Path settings = root.resolve("etc/default/quorate");
        Files.writeString(settings, "QUORATE_RAFT_HEARTBEAT=50ms\n");
        Files.writeString(home.resolve("quorate.toml"), "");
        Path cache = Files.createFile(root.resolve("opt/quorate/lib/quorate-app-1.aot"));

        dpkg("--install", packageFile.toString());
        assertThat(settings).content().isEqualTo("QUORATE_RAFT_HEARTBEAT=50ms\n");
        assertThat(cache).doesNotExist();

        dpkg("--purge", "quorate");
        assertThat(home.resolve("quorate.toml")).exists();
        assertThat(settings).doesNotExist();
        assertThat(root.resolve("opt/quorate")).doesNotExist();
    }

    @Test
    void installedPackageFormsAClusterAndServesAWrite() throws Exception {
        install();
        String quorate = root.resolve("opt/quorate/bin/quorate").toString();
        Path secret = directory.resolve("secret");
        run(quorate, "secret", secret.toString());
        FreePorts ports = new FreePorts(new Random());
        List<String> founders = Stream.generate(() -> "127.0.0.1:" + ports.any()).limit(3).toList();
        List<String> clients = Stream.generate(() -> "127.0.0.1:" + ports.any()).limit(3).toList();
        List<Process> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < founders.size(); i++) {
                Path home = Files.createDirectory(directory.resolve("node-" + i));
                ProcessBuilder node = process(List.of(quorate, "start", "--dir", home.toString()));
                node.environment()
                        .putAll(
                                Map.of(
                                        "QUORATE_CLUSTER_NAME",
                                        "installed",
                                        "QUORATE_CLUSTER_SECRET_FILE",
                                        secret.toString(),
                                        "QUORATE_CLUSTER_FOUNDERS",
                                        String.join(",", founders),
                                        "QUORATE_LINKS_LISTEN",
                                        founders.get(i),
                                        "QUORATE_REDIS_LISTEN",
                                        "127.0.0.1:" + ports.any(),
                                        "QUORATE_REDIS_PLAIN",
                                        clients.get(i),
                                        "QUORATE_ADMIN_LISTEN",
                                        "127.0.0.1:" + ports.any(),
                                        "QUORATE_MEMORY",
                                        "512MiB",
                                        "QUORATE_JAVA_OPTS",
                                        "-XX:TieredStopAtLevel=1"));
                nodes.add(node.redirectOutput(directory.resolve(i + ".log").toFile()).start());
            }

            await("a write through one node is read through another")
                    .atMost(Clusters.READY)
                    .ignoreExceptionsInstanceOf(JedisException.class)
                    .untilAsserted(() -> {
                        try (Jedis first = RedisBank.connect(clients.getFirst());
                                Jedis last = RedisBank.connect(clients.getLast())) {
                            first.set("hello", "world");
                            assertThat(last.get("hello")).isEqualTo("world");
                        }
                    });
        } finally {
            nodes.forEach(node -> node.destroyForcibly().onExit().join());
        }
    }

    private void install() throws IOException, InterruptedException {
        assumeTrue(run("id", "-u").strip().equals("0"), "only root may install");
        for (String path :
                List.of("var/lib/dpkg/info", "var/lib/dpkg/updates", "etc/default", "var/tmp")) {
            Files.createDirectories(root.resolve(path));
        }
        Files.createFile(root.resolve("var/lib/dpkg/status"));
        Files.writeString(root.resolve("etc/passwd"), ACCOUNT);
        Files.writeString(root.resolve("etc/group"), "root:x:0:\n");

        dpkg("--install", packageFile.toString());
    }

    @Test
    void linkToAnUnpackedArchiveIsNotOverwritten() throws Exception {
        run("dpkg-deb", "--control", packageFile.toString(), root.resolve("DEBIAN").toString());
        Files.createDirectory(root.resolve("opt"));
        Files.createSymbolicLink(root.resolve("opt/quorate"), Path.of("quorate-0.1.0"));

        Process preinst =
                process(List.of(root.resolve("DEBIAN/preinst").toString(), "install")).start();

        assertThat(new String(preinst.getInputStream().readAllBytes(), UTF_8))
                .contains("Remove the link, then install the package");
        assertThat(preinst.waitFor()).isEqualTo(1);
    }

    @Test
    void updateDoesNotWaitForTheClusterAndNamesAMissingJava() throws Exception {
        assumeTrue(run("id", "-u").strip().equals("0"), "only root may mount");
        run("dpkg-deb", "--raw-extract", packageFile.toString(), root.toString());
        Path programs = Files.createDirectory(root.resolve("programs"));
        for (String name : List.of("systemctl", "deb-systemd-invoke", "getent")) {
            Path program = programs.resolve(name);
            Files.writeString(
                    program,
                    "#!/bin/sh\n[ $1 = is-active ] && echo activating || echo " + name + " $*\n");
            assertThat(program.toFile().setExecutable(true)).isTrue();
        }
        // in a mount namespace: a machine with systemd and the package, first with Java
        String script =
                """
                root=$DPKG_ROOT; unset DPKG_ROOT
                export PATH=$root/programs:/usr/bin:/bin
                mount -t tmpfs none /run; mount -t tmpfs none /var/lib
                mkdir -p /run/systemd/system /var/lib/quorate
                mount --bind $root/opt /opt; mount --bind $root/etc/default /etc/default
                [ ! -d /usr/lib/jvm ] || mount -t tmpfs none /usr/lib/jvm
                echo JAVA_HOME=$root/java > /etc/default/quorate
                mkdir -p $root/java/bin; cp /bin/true $root/java/bin/java
                echo 'JAVA_VERSION="25"' > $root/java/release
                $root/DEBIAN/postinst configure 0.0.1
                echo 'JAVA_VERSION="17"' > $root/java/release
                $root/DEBIAN/postinst configure
                """;

        assertThat(run("unshare", "--mount", "bash", "-ec", script).lines())
                .map(line -> line.replaceFirst(",.*", ""))
                .containsExactly(
                        "systemctl daemon-reload",
                        "deb-systemd-invoke stop quorate.service",
                        "systemctl start --no-block quorate.service",
                        "quorate: Java 25 is missing",
                        "systemctl daemon-reload");
    }

    /// Runs dpkg for the system in `root`: its scripts run outside of it, and see `DPKG_ROOT`.
    private void dpkg(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add("dpkg");
        command.add("--root=" + root);
        command.add("--force-script-chrootless,depends,not-root,confold");
        command.add("--log=" + directory.resolve("dpkg.log"));
        command.addAll(List.of(arguments));
        run(command.toArray(String[]::new));
    }

    private ProcessBuilder process(List<String> command) {
        ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
        process.environment().put("DPKG_ROOT", root.toString());
        return process;
    }

    /// Runs a command that succeeds, and returns what it prints.
    private String run(String... command) throws IOException, InterruptedException {
        Process process = process(List.of(command)).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s", printed).isZero();
        return printed;
    }
}
