package dev.quorate.examples.demo;

import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.tables.store.Tables;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/// A node of the demo that stores tables.
public final class DemoNode {
    private DemoNode() {}

    /// Runs the node in the directory `args[0]` until the standard input ends, which it also does
    /// when the parent process is killed.
    public static void main(String[] args) throws IOException {
        try (Quorate _ = start(Path.of(args[0]))) {
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    static Quorate start(Path directory) {
        return Quorate.start(QuorateConfig.load(directory), Tables.in(directory.resolve("data")));
    }
}
