package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A Debian that systemd boots, with this JDK and with no network but its own loopback. Its changes
/// go to an overlay in a directory, and outlast a reboot.
final class SystemdContainer implements AutoCloseable {
    /// Joins the control groups in its arguments, and starts the container. The mount namespace
    /// ends with it, and takes the overlay along.
    private static final String BOOT =
            """
            for group; do echo $$ >"$group/cgroup.procs"; done
            mkdir -p root changes scratch
            mount -t overlay none -o "lowerdir=$QUORATE_TEST_DEBIAN,upperdir=changes,workdir=scratch" root
            for unit in console-getty systemd-binfmt systemd-modules-load systemd-sysctl; do
                ln -sf /dev/null root/etc/systemd/system/$unit.service
            done
            exec systemd-nspawn --quiet --boot --directory=root --machine="$NAME" --private-network \\
                --keep-unit --register=no --link-journal=no --resolv-conf=off --console=passive \\
                --bind-ro="$JDK:/usr/lib/jvm/jdk" --bind-ro="$PACKAGE:/quorate.deb"
            """;

    private final String name = "quorate-" + UUID.randomUUID();
    private final Path directory;
    private final Path packageFile;
    private final List<Path> controlGroups = new ArrayList<>();
    private @Nullable Process container;
    private long initPid;

    /// @param packageFile appears as `/quorate.deb`
    SystemdContainer(Path directory, Path packageFile) {
        this.directory = directory;
        this.packageFile = packageFile;
    }

    /// Boots it, after a power cut if it runs.
    void boot() throws IOException {
        cutPower();
        if (controlGroups.isEmpty()) {
            createControlGroups();
        }
        List<String> command =
                new ArrayList<>(List.of("unshare", "--mount", "sh", "-ec", BOOT, "boot"));
        controlGroups.forEach(group -> command.add(group.toString()));
        Path log = directory.resolve("boot.log");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().put("NAME", name);
        builder.environment().put("JDK", System.getProperty("java.home"));
        builder.environment().put("PACKAGE", packageFile.toString());
        Process started = builder.start();
        container = started;
        await("systemd answers")
                .atMost(Clusters.READY)
                .failFast(() -> assertThat(started.isAlive()).as(Files.readString(log)).isTrue())
                .until(() -> {
                    initPid =
                            started.children()
                                    .filter(child ->
                                            child.info().command().orElse("").endsWith("/systemd"))
                                    .mapToLong(ProcessHandle::pid)
                                    .findAny()
                                    .orElse(0);
                    return initPid != 0
                            && run("systemctl is-active basic.target || true").equals("active");
                });
    }

    /// systemd must not manage the control groups of the test's own processes.
    private void createControlGroups() throws IOException {
        for (String mount : Files.readAllLines(Path.of("/proc/mounts"))) {
            String[] fields = mount.split(" ", -1);
            if (fields[2].equals("cgroup2")
                    || (fields[2].equals("cgroup") && fields[3].contains("name=systemd"))) {
                controlGroups.add(Files.createDirectory(Path.of(fields[1], name)));
            }
        }
    }

    /// Runs a script in the container, which must succeed, and returns what it prints.
    String run(String script) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        "nsenter",
                        "--target",
                        Long.toString(initPid),
                        "--mount",
                        "--uts",
                        "--ipc",
                        "--net",
                        "--pid",
                        "env",
                        "-i",
                        "PATH=/usr/sbin:/usr/bin",
                        "bash",
                        "-ec",
                        script);
        Process process = builder.redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.onExit().join().exitValue()).as("%s: %s", script, printed).isZero();
        return printed;
    }

    private void cutPower() {
        if (container != null) {
            container.children().forEach(ProcessHandle::destroyForcibly);
            container.onExit().join();
            container = null;
        }
    }

    @Override
    public void close() throws IOException {
        cutPower();
        for (Path group : controlGroups) {
            new ProcessBuilder("find", group.toString(), "-depth", "-type", "d", "-delete")
                    .start()
                    .onExit()
                    .join();
        }
    }
}
