package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The packaged jar and its dependencies, as an application gets them.
@Tag("full")
class ModulePathIT {
    private static final Path JAR = Path.of(System.getProperty("quorate.jar"));
    private static final Path LIBRARIES = JAR.resolveSibling("lib");
    private static final String SOURCES = "src/test/resources/modular/";

    @TempDir Path directory;

    @Test
    void theJarsBringNeitherTheStoreNorALogConfiguration() throws IOException {
        try (Stream<Path> libraries = Files.list(LIBRARIES)) {
            for (Path jar : Stream.concat(Stream.of(JAR), libraries).toList()) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    assertThat(zip.stream().map(ZipEntry::getName))
                            .as(jar.toString())
                            .noneMatch(
                                    Pattern.compile(
                                                    "^(org/rocksdb|com/dylibso|ch/qos|logback|log4j|logging.properties)|services/.*(SLF4J|LoggerFinder)")
                                            .asPredicate());
                }
            }
        }
    }

    @Test
    void theNativeLibrariesDoNotDependOnThePlatformOfTheBuild() {
        for (String platform :
                List.of(
                        "linux-x86_64",
                        "linux-aarch_64",
                        "osx-x86_64",
                        "osx-aarch_64",
                        "windows-x86_64")) {
            assertThat(LIBRARIES)
                    .isDirectoryContaining(
                            "glob:**/netty-codec-native-quic-*-" + platform + ".jar");
        }
    }

    @Test
    void aModularApplicationRuns() throws Exception {
        String modules = JAR + File.pathSeparator + LIBRARIES;
        String classes = directory.resolve("classes").toString();
        StringWriter errors = new StringWriter();
        PrintWriter log = new PrintWriter(errors);
        int compiled =
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                log,
                                log,
                                "-p",
                                modules,
                                "-d",
                                classes,
                                SOURCES + "module-info.java",
                                SOURCES + "acme/Shop.java",
                                SOURCES + "acme/api/Amount.java");
        assertThat(compiled).as(errors.toString()).isZero();

        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "--add-modules=ALL-MODULE-PATH",
                                "--enable-native-access=io.netty.common,dev.quorate.storage,dev.quorate.transport",
                                "--illegal-native-access=deny",
                                "-p",
                                modules + File.pathSeparator + classes,
                                "-m",
                                "acme/acme.Shop",
                                directory.toString()));
        command.add(Integer.toString(LinkPorts.next()));
        command.add(Integer.toString(LinkPorts.next()));
        Path output = directory.resolve("output");
        Process shop =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            boolean hasEnded = shop.waitFor(Duration.ofMinutes(3));
            assertThat(Files.readString(output))
                    .contains("orders 1", "link 1.0", "HTTP 200 /metrics")
                    .containsPattern("module dev.quorate.node [0-9]")
                    .doesNotContainPattern("HTTP [^2]|Exception");
            assertThat(hasEnded).isTrue();
            assertThat(shop.exitValue()).isZero();
        } finally {
            shop.destroyForcibly();
        }
    }
}
