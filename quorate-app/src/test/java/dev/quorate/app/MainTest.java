package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevClusterDirectory;
import dev.quorate.app.cluster.DevOptions;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Commands without a running cluster.
class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir private Path directory;

    private int run(String... arguments) {
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        return line.execute(arguments);
    }

    @Test
    void helpNamesEveryCommand() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString()).contains("dev", "start", "status", "init", "config", "sim");
    }

    @ParameterizedTest
    @ValueSource(strings = {"entity", "outbox", "locks"})
    void aKeyThatBeginsWithAnAtSignNamesNoFile(String command) throws Exception {
        String key = "@" + Files.writeString(directory.resolve("ada"), "bob");

        assertThat(operands(command, key)).containsExactly(key);
    }

    @Test
    void anArgumentThatJavaCouldNotDecodeIsRefused() {
        assertThat(run("erase", "ticket", "m\uFFFDller")).isEqualTo(2);
        assertThat(err.toString()).contains("UTF-8");
    }

    @Test
    void aKeyThatBeginsWithADashIsNoClusterOfOptions() {
        assertThat(run("entity", "counter", "-hello", "--delete")).isEqualTo(2);
        assertThat(operands("entity", "--delete", "--", "counter", "-hello"))
                .containsExactly("counter", "-hello");
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @ValueSource(
            strings = {"order line", "a'b", "$(id);`id`*", "--drop-all", "@a", "a\u001b\n'\\n", ""})
    void aPrintedCommandNamesItsOperandsInAShell(String type) throws Exception {
        String printed = PrintableText.command("outbox", "--retry ID", type, "KEY");
        Process shell =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "quorate() { printf '%s\\0' \"$@\"; }; "
                                        + PrintableText.lines(printed))
                        .start();
        String words = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(operands(words.substring(0, words.length() - 1).split("\0", -1)))
                .containsExactly(type, "KEY");
    }

    private static List<String> operands(String... arguments) {
        return Main.commandLine(arguments)
                .parseArgs(arguments)
                .subcommand()
                .matchedPositionals()
                .stream()
                .flatMap(one -> one.originalStringValues().stream())
                .toList();
    }

    @Test
    void everyCommandHasHelp() {
        for (String command : Main.commandLine().getSubcommands().keySet()) {
            assertThat(run(command, "--help")).as(command).isZero();
        }
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void completionScriptHasAllCommands() {
        assertThat(run("completion")).isZero();
        assertThat(out.toString())
                .contains(Main.commandLine().getSubcommands().keySet())
                .contains("--ready-file", "complete -F");
    }

    @Test
    void waitForAClusterEndsAfterTheGivenTime() {
        String nothing = "127.0.0.1:1";
        assertThat(run("status", "--admin", nothing, "--wait", "300ms"))
                .isEqualTo(CommandFailure.FAILED);
        assertThat(err.toString()).contains("No node of the cluster answers", nothing);
    }

    @Test
    void numbersHaveTheSameDigitsInEveryLanguage() throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Duser.language=ar",
                                "-Duser.country=EG",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName(),
                                "init",
                                "--dir=" + directory.resolve("new"),
                                "--node=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3",
                                "--request=a",
                                "--request=b")
                        .redirectErrorStream(true)
                        .start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("There are 2 --request options for 1 --node options");
        assertThat(process.waitFor()).isNotZero();
    }

    @Test
    void variablesInTheDeploymentExamplesAreSettings() throws IOException {
        List<String> settings =
                Arrays.stream(SettingKey.values()).map(SettingKey::variable).toList();
        for (String file : List.of("kubernetes.yaml", "compose.yaml")) {
            String example = Files.readString(Path.of("..", "deploy", file));
            assertThat(
                            Pattern.compile("(?<=name: )QUORATE_\\w+|QUORATE_\\w+(?=: )")
                                    .matcher(example)
                                    .results())
                    .hasSizeGreaterThan(2)
                    .allSatisfy(found -> assertThat(settings).contains(found.group()));
        }
    }

    @Test
    void similarCommandIsSuggested() {
        assertThat(run("statsu")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).contains("statsu").contains("status");
    }

    @Test
    void missingCommandIsAUsageError() {
        assertThat(run()).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).contains("Missing command");
    }

    @Test
    void settingsForAnExistingClusterAreNotIgnoredSilently() throws IOException {
        DevOptions created = new DevOptions(directory, 1, 1, 0, 0, null, Map.of());
        var _ = DevClusterDirectory.open(created, /* fresh= */ false);

        // another number of nodes ends the command before it starts one
        run("dev", "--nodes", "3", "--set", "memory=2GiB", "--dir", directory.toString());

        assertThat(out.toString()).contains("The cluster exists and keeps its settings.");
    }

    @Test
    void impossibleNumberOfFoundersIsReported() {
        String home = directory.resolve("dev").toString();
        assertThat(run("dev", "--nodes", "4", "--dir", home)).isEqualTo(CommandFailure.FAILED);
        assertThat(err.toString())
                .startsWith("quorate: No cluster was created: 4 nodes cannot found a cluster")
                .contains("found it with 3 nodes, and join the others.")
                .doesNotContain("\tat ", "    at ");
    }

    @Test
    void versionIsPrinted() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).startsWith("quorate ").contains("Java 2");
    }

    @Test
    void missingNodeDirectoryIsReported() {
        assertThat(run("start", "--dir", directory.resolve("none").toString())).isEqualTo(1);
        assertThat(err.toString()).startsWith("quorate: ").contains("none").doesNotContain("\tat ");
    }

    @Test
    void statusWithoutAClusterIsReported() {
        assertThat(run("status", "--dir", directory.toString())).isEqualTo(1);
        assertThat(err.toString()).startsWith("quorate: No cluster found in");
    }

    @Test
    void statusListsUnreachableNodes() {
        String admins = "http://127.0.0.1:1,http://127.0.0.1:2";
        assertThat(run("status", "--admin", admins)).isEqualTo(1);
        assertThat(err.toString()).contains("127.0.0.1:1 does not", "127.0.0.1:2 does not");
    }

    @Test
    void similarSettingIsSuggested() throws IOException {
        Files.writeString(directory.resolve("quorate.toml"), "[raft]\nelection-timeuot = \"1s\"\n");
        assertThat(run("config", "check", "--dir", directory.toString())).isEqualTo(1);
        assertThat(err.toString()).contains("election-timeuot").contains("raft.election-timeout");
    }

    @Test
    void explainShowsTheSourceOfAValue() throws IOException {
        Files.writeString(directory.resolve("quorate.toml"), "[raft]\nheartbeat = \"50ms\"\n");
        assertThat(run("config", "explain", "--dir", directory.toString())).isZero();
        assertThat(out.toString())
                .containsPattern("raft.heartbeat +50ms +\\S*quorate.toml")
                .containsPattern("apply.lanes +2 +default");
    }

    @Test
    void explainAnswersInJsonForPrograms() throws IOException {
        Files.writeString(directory.resolve("quorate.toml"), "[raft]\nheartbeat = \"50ms\"\n");
        assertThat(run("config", "explain", "--dir", directory.toString(), "-o", "json")).isZero();
        assertThat(out.toString())
                .startsWith("[")
                .contains("\"key\" : \"raft.heartbeat\"", "\"value\" : \"50ms\"");
    }

    @Test
    void devRefusesInvalidNumbers() {
        assertThat(run("dev", "--dir", directory.toString(), "--nodes", "0")).isEqualTo(1);
        assertThat(err.toString()).contains("--nodes 0 is not between");
    }

    @Test
    void invalidSettingOfDevIsReportedAndLeavesNoFiles() throws IOException {
        String[] ports = {"--redis-port", "0", "--admin-port", "0"};
        assertThat(
                        run(
                                "dev",
                                "--dir",
                                directory.toString(),
                                ports[0],
                                ports[1],
                                ports[2],
                                ports[3],
                                "--set",
                                "journal.segment=4MiB"))
                .isEqualTo(1);
        assertThat(err.toString())
                .startsWith("quorate: ")
                .contains("it must be between 8MiB and 1GiB")
                .doesNotContain("\tat ", "unexpectedly");
        try (Stream<Path> remaining = Files.list(directory)) {
            assertThat(remaining)
                    .extracting(Path::getFileName)
                    .containsExactly(Path.of("dev.lock"));
        }
    }

    @Test
    void durationsHaveTheFormatOfSettings() {
        String[] create = {"token", "create", "--admin", "127.0.0.1:1", "--ttl"};
        assertThat(run(append(create, "15m"))).isEqualTo(1);
        assertThat(run(append(create, "PT15M"))).isEqualTo(1);
        assertThat(err.toString()).contains("does not answer").doesNotContain("--ttl");
        assertThat(run(append(create, "soon"))).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).contains("--ttl", "a positive duration such as 400ms");
    }

    private static String[] append(String[] arguments, String last) {
        return Stream.concat(Stream.of(arguments), Stream.of(last)).toArray(String[]::new);
    }

    @Test
    void fileInsteadOfADirectoryIsReported() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "");
        assertThat(run("dev", "--dir", file.toString())).isEqualTo(1);
        assertThat(err.toString()).startsWith("quorate: ").contains(file.toString());
    }
}
