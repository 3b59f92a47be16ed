package dev.quorate.examples;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One node of an example, in a process of its own that can be killed.
final class ExampleProcess {
    private final Class<?> example;
    private final Path directory;
    private final int number;
    private Process process;
    private BufferedReader out;
    private BufferedWriter in;

    ExampleProcess(Class<?> example, Path directory, int number) {
        this.example = example;
        this.directory = directory;
        this.number = number;
    }

    /// Prepares three nodes and starts them.
    static List<ExampleProcess> startThree(Class<?> example, Path directory, int port)
            throws Exception {
        Process prepare =
                command(example, directory, "prepare", Integer.toString(port)).inheritIO().start();
        if (prepare.waitFor() != 0) {
            throw new IllegalStateException("the nodes could not be prepared");
        }
        List<ExampleProcess> nodes = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            nodes.add(new ExampleProcess(example, directory, i));
        }
        startAll(nodes);
        return nodes;
    }

    static void startAll(List<ExampleProcess> nodes) throws IOException {
        for (ExampleProcess node : nodes) {
            node.start();
        }
        for (ExampleProcess node : nodes) {
            node.awaitReady();
        }
    }

    private static ProcessBuilder command(Class<?> example, Path directory, String... rest) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx256m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                example.getName(),
                                directory.toString()));
        words.addAll(List.of(rest));
        return new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    void start() throws IOException {
        process = command(example, directory, Integer.toString(number)).start();
        out = process.inputReader();
        in = process.outputWriter();
    }

    void awaitReady() throws IOException {
        for (String line = out.readLine(); !"ready".equals(line); line = out.readLine()) {
            if (line == null) {
                throw new IllegalStateException("node " + number + " has ended");
            }
        }
    }

    /// Executes a command, however often that takes while other nodes are down.
    String execute(String line) throws IOException {
        for (int attempt = 0; attempt < 100; attempt++) {
            String answer = executeOnce(line);
            if (!answer.startsWith("failed: ")) {
                return answer;
            }
        }
        throw new IllegalStateException(line + " was never executed");
    }

    String executeOnce(String line) throws IOException {
        in.write(line + "\n");
        in.flush();
        String answer = out.readLine();
        if (answer == null) {
            throw new IOException("node " + number + " has ended");
        }
        return answer;
    }

    /// Ends the process like `kill -9`.
    void kill() {
        process.destroyForcibly().onExit().join();
    }
}
