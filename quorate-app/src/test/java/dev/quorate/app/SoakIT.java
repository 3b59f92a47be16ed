package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.MachineNetwork.OpenPort;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Builds the network and the program of a [SoakRun], and starts that on the operator's machine.
///
/// System properties: `soak.seconds` is the duration of the faults, and `test.seed` chooses them.
/// With `soak.from=24ff7e1`, that release founds the cluster, and the nodes are first upgraded
/// under load. Logs and charts are in `target/soak`.
@Tag("full")
@Tag("alone")
@Tag("needs:root")
@Tag("needs:QUORATE_TEST_WEED")
class SoakIT {
    private static final List<OpenPort> PORTS =
            List.of(
                    new OpenPort(7400, "udp", true),
                    new OpenPort(7400, "tcp", true),
                    new OpenPort(17400, "udp", true),
                    new OpenPort(SoakNode.CLUSTER_PORT, "tcp", false),
                    new OpenPort(SoakNode.PLAIN_PORT, "tcp", false),
                    new OpenPort(SoakNode.ADMIN_PORT, "tcp", false));

    @Test
    void allRepliesAndARestoreMatchTheModelAndOnlyTheDataGrows() throws Exception {
        Path directory =
                Files.createTempDirectory(
                        Files.createDirectories(Path.of("target", "soak").toAbsolutePath()),
                        "run-");
        String classPath = System.getProperty("java.class.path");
        // the examples are built after this module
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-d",
                                        directory.resolve("shop").toString(),
                                        "-cp",
                                        classPath,
                                        "-proc:none",
                                        "-sourcepath",
                                        "../examples/src/main/java:../examples/src/test/java",
                                        "../examples/src/test/java/dev/quorate/examples/SoakShop.java"))
                .isZero();
        MachineNetwork.run(
                List.of(
                        "cc",
                        "-shared",
                        "-fPIC",
                        "-o",
                        directory.resolve("faults.so").toString(),
                        "src/test/resources/gray/hold-fsync.c",
                        "src/test/resources/gray/shift-clock.c"),
                "");
        if (!SoakRun.FROM.isEmpty()) {
            // here, because the namespaces cannot download anything
            var _ = ReleasedProgram.build(SoakRun.FROM);
        }
        try (MachineNetwork network = new MachineNetwork()) {
            network.create(PORTS);
            List<String> command =
                    new ArrayList<>(List.of("ip", "netns", "exec", network.operator()));
            command.addAll(SoakNode.JAVA);
            System.getProperties().stringPropertyNames().stream()
                    .filter(name -> name.matches("(soak|quorate|test)\\..*"))
                    .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
            command.addAll(
                    List.of(
                            "-Xmx1g",
                            "-cp",
                            classPath,
                            SoakRun.class.getName(),
                            directory.toString(),
                            network.name()));
            Process run = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (BufferedReader output = run.inputReader()) {
                output.lines().forEach(System.err::println);
            }
            assertThat(run.waitFor()).as("the soak, whose logs are in %s", directory).isZero();
        }
    }
}
