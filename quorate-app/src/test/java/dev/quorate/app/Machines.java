package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs the commands of the manual as they are. The manual's machines `10.0.0.i` are those of a
/// [MachineNetwork], with directories of their own. Small scripts stand in for `ssh`, `sudo` and
/// `systemctl`; `scp` and `apt-get` do nothing, since `DebianPackageIT` installs the package.
final class Machines implements AutoCloseable {
    private static final Path MANUAL = Path.of("..", "docs", "operations");
    private static final Path STAND_INS = Path.of("src", "test", "resources", "machines");
    private static final Path UNIT = Path.of("..", "deploy", "quorate.service");
    private static final String SUDO = "[ \"$1\" != -u ] || shift 2\nexec \"$@\"\n";
    private static final Pattern PORT_ROW =
            Pattern.compile("(?m)^\\| (\\d+) \\| (TCP|UDP) \\| ([^|]+) \\|");

    private final Path directory;
    private final Map<String, String> environment;
    private final MachineNetwork network = new MachineNetwork();

    /// @param directory an empty one
    /// @param environment further variables for all machines
    Machines(Path directory, Map<String, String> environment) throws IOException {
        this.directory = directory;
        this.environment = environment;
        Path programs = Files.createDirectory(directory.resolve("bin"));
        install(programs, "ssh", Files.readString(STAND_INS.resolve("ssh")));
        install(programs, "systemctl", Files.readString(STAND_INS.resolve("systemctl")));
        install(programs, "sudo", SUDO);
        install(programs, "scp", "exit 0\n");
        install(programs, "apt-get", "exit 0\n");
        install(programs, "quorate", "exec " + quoted(JavaCommand.of()) + " \"$@\"\n");
    }

    /// Connects the machines, behind firewalls that open only the ports in a page's table.
    void connect(String page) throws IOException {
        network.create(
                PORT_ROW.matcher(Files.readString(MANUAL.resolve(page)))
                        .results()
                        .map(row ->
                                new MachineNetwork.OpenPort(
                                        Integer.parseInt(row.group(1)),
                                        row.group(2).toLowerCase(Locale.ROOT),
                                        row.group(3).equals("nodes")))
                        .toList());
    }

    /// Connects the machines, behind firewalls that open these ports.
    void connect(List<MachineNetwork.OpenPort> ports) throws IOException {
        network.create(ports);
    }

    /// The blocks of commands on a page of the manual for operators.
    static List<String> commands(String page) throws IOException {
        List<String> blocks = new ArrayList<>();
        String[] parts = Files.readString(MANUAL.resolve(page)).split("(?m)^```", -1);
        for (int i = 1; i < parts.length; i += 2) {
            if (parts[i].startsWith("\n")) { // others have a language
                blocks.add(parts[i].substring(1));
            }
        }
        return blocks;
    }

    /// Runs commands in one shell, which stops at the first that fails.
    ///
    /// @return what they print
    String run(List<String> blocks) throws IOException, InterruptedException {
        String script = "set -euxo pipefail\n" + String.join("\n", blocks);
        Path printed = directory.resolve("printed.txt");
        ProcessBuilder shell =
                new ProcessBuilder("ip", "netns", "exec", network.operator(), "bash", "-c", script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(printed.toFile());
        shell.environment().merge("PATH", "", (path, _) -> directory.resolve("bin") + ":" + path);
        shell.environment().put("MACHINES", directory.resolve("machines").toString());
        shell.environment().put("NETWORK", network.name());
        shell.environment().put("UNIT", UNIT.toAbsolutePath().toString());
        shell.environment().putAll(environment);
        Process process = shell.start();
        try {
            boolean ended = process.waitFor(10, TimeUnit.MINUTES);
            String text = new String(Files.readAllBytes(printed), UTF_8);
            assertThat(ended).as("the commands have ended:%n%s", text).isTrue();
            assertThat(process.exitValue()).as("%s", text).isZero();
            return text;
        } finally {
            process.destroy();
        }
    }

    private static void install(Path programs, String name, String script) throws IOException {
        Path file = Files.writeString(programs.resolve(name), "#!/usr/bin/env bash\n" + script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static String quoted(List<String> command) {
        return command.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /// Stops all nodes, and removes the network.
    @Override
    public void close() throws IOException {
        network.close();
    }
}
