package dev.quorate.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Saves the files of `docs/tutorial.md` in an empty directory, runs its commands on free ports,
/// and compares what they print with the page.
///
/// The files are compiled against the modules of this build. With `-Dtutorial.repository=URL`, the
/// page's commands for Maven and Gradle build them from that release instead, with empty caches.
@Tag("full")
@Tag("always")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the page has commands of bash")
class TutorialIT {
    private static final String REPOSITORY = System.getProperty("tutorial.repository", "");
    private static final Pattern FILE = Pattern.compile("(?ms)`([^`\\s]+)`:\n\n```\\w+\n(.*?)^```");
    private static final Pattern SESSION = Pattern.compile("(?ms)^```console\n(.*?)^```");
    private static final Pattern PORT = Pattern.compile("\\b([67])40([0-3])\\b");

    @TempDir private Path directory;

    static Stream<String> builders() {
        return REPOSITORY.isEmpty() ? Stream.of("javac") : Stream.of("mvn", "gradle");
    }

    @ParameterizedTest
    @MethodSource("builders")
    void theStepsPrintWhatThePageShows(String builder) throws Exception {
        String page = withFreePorts(Files.readString(Path.of("../../docs/tutorial.md")));
        for (MatchResult block : FILE.matcher(page).results().toList()) {
            Path file = directory.resolve(block.group(1));
            Files.createDirectories(file.getParent());
            Files.writeString(file, block.group(2));
        }
        List<String> commands = new ArrayList<>(List.of(buildCommand(builder, page) + " >&2"));
        List<String> expected = new ArrayList<>();
        SESSION.matcher(page)
                .results()
                .flatMap(block -> block.group(1).lines())
                .forEach(line -> {
                    if (line.startsWith("$ ")) {
                        commands.add(line.substring(2));
                    } else {
                        expected.add(line);
                    }
                });

        assertThat(expected).hasSizeGreaterThan(5);
        assertThat(run(commands)).isEqualTo(expected);
    }

    /// The page's ports 640x and 740x become eight neighbours, which no other tests use.
    private static String withFreePorts(String page) {
        int first =
                new Random()
                        .ints(100, 5_000, 5_990)
                        .filter(port ->
                                IntStream.range(port, port + 8).allMatch(TutorialIT::isFree))
                        .findFirst()
                        .orElseThrow();
        return PORT.matcher(page)
                .replaceAll(port ->
                        Integer.toString(
                                first
                                        + (port.group(1).equals("6") ? 0 : 4)
                                        + Integer.parseInt(port.group(2))));
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var _ = new DatagramSocket(port, loopback);
                var _ = new ServerSocket(port, 1, loopback)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private String buildCommand(String builder, String page) throws IOException {
        if (!builder.equals("javac")) {
            return page.lines()
                    .filter(line -> line.startsWith(builder + " -q"))
                    .findFirst()
                    .orElseThrow();
        }
        Path libraries = Files.createDirectories(directory.resolve("target/dependency"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry);
            if (entry.endsWith(".jar")) {
                Files.createSymbolicLink(libraries.resolve(jar.getFileName()), jar);
            }
        }
        return "javac -Xlint:deprecation -Werror -proc:none -cp 'target/dependency/*' -d"
                + " target/classes src/main/java/bank/*.java";
    }

    private List<String> run(List<String> commands) throws IOException, InterruptedException {
        Path printed = directory.resolve("printed.txt");
        String script =
                "trap 'kill -9 $(jobs -pr) 2>/dev/null || true' EXIT\n"
                        + String.join("\n", commands);
        ProcessBuilder bash =
                new ProcessBuilder("bash", "-ec", script)
                        .directory(directory.toFile())
                        .redirectOutput(printed.toFile())
                        .redirectError(directory.resolve("shell.log").toFile());
        Map<String, String> variables = bash.environment();
        String home = System.getProperty("java.home");
        variables.put("JAVA_HOME", home);
        variables.put("PATH", Path.of(home, "bin") + File.pathSeparator + variables.get("PATH"));
        variables.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        variables.put("QUORATE_REPOSITORY", REPOSITORY);
        variables.put("MAVEN_OPTS", "-Dmaven.repo.local=" + directory.resolve("maven-cache"));
        variables.put("GRADLE_USER_HOME", directory.resolve("gradle-cache").toString());
        variables.put("GRADLE_OPTS", "-Dorg.gradle.daemon=false");
        Process process = bash.start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES))
                    .as("the steps end: %s", logs())
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as("%s", logs()).isZero();
        return Files.readAllLines(printed);
    }

    private String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
                all.append(log.getFileName()).append(":\n").append(Files.readString(log));
            }
        }
        return all.toString();
    }
}
