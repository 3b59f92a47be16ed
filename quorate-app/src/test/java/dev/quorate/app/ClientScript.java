package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A Redis client in another language. The script prints `running` when a node may be killed, reads
/// a line when it may end, and prints `ok` at the end.
final class ClientScript implements AutoCloseable {
    private static final int MINUTES_MAX = 5;

    private final String name;
    private final Path errors;
    private final Process process;
    private final BufferedReader out;

    /// Starts a script, which is killed if it takes too long.
    ///
    /// @param errors file for what it prints about failures
    ClientScript(Path directory, Path errors, List<String> command) throws IOException {
        this.name = String.join(" ", command);
        this.errors = errors;
        this.process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectError(errors.toFile())
                        .start();
        this.out = process.inputReader();
        CompletableFuture.delayedExecutor(MINUTES_MAX, TimeUnit.MINUTES)
                .execute(process::destroyForcibly);
    }

    /// Copies a script from the resources of the tests.
    static void install(String resource, Path target) throws IOException {
        try (InputStream in = ClientScript.class.getResourceAsStream(resource)) {
            Files.write(target, in.readAllBytes());
        }
    }

    void awaitRunning() throws IOException {
        expect("running");
    }

    /// Lets the script end, and waits for that.
    void finish() throws IOException {
        try (Writer in = process.outputWriter()) {
            in.write("back\n");
        }
        awaitEnd();
    }

    void awaitEnd() throws IOException {
        expect("ok");
    }

    private void expect(String line) throws IOException {
        assertThat(out.readLine()).as(() -> name + ": " + errors()).isEqualTo(line);
    }

    /// What it has printed about failures.
    String errors() {
        try {
            return Files.readString(errors);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
