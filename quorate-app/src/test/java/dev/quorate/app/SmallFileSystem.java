package dev.quorate.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// A small file system in memory.
record SmallFileSystem(Path at) implements AutoCloseable {
    static SmallFileSystem mount(Path at, int mib) throws IOException {
        Files.createDirectories(at);
        if (!run("mount", "-t", "tmpfs", "-o", "size=" + mib + "m", "tmpfs", at.toString())) {
            throw new IOException("no file system can be mounted at " + at);
        }
        return new SmallFileSystem(at);
    }

    /// Whether this process may mount file systems.
    static boolean isPossible() throws IOException {
        Path at = Files.createTempDirectory("mount-test");
        try (SmallFileSystem mounted = mount(at, 1)) {
            return Files.isDirectory(mounted.at());
        } catch (IOException refused) {
            return false;
        } finally {
            Files.delete(at);
        }
    }

    @Override
    public void close() throws IOException {
        // lazily, because the node may still be ending
        run("umount", "-l", at.toString());
    }

    private static boolean run(String... command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return process.onExit().orTimeout(30, TimeUnit.SECONDS).join().exitValue() == 0;
    }
}
