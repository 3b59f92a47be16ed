package dev.quorate.examples.demo;

import java.nio.file.Path;

/// A data file cannot be used. The message is one line with the file, the line and the cause.
final class BadDataFile extends RuntimeException {
    private static final long serialVersionUID = 1;

    BadDataFile(Path file, int line, String cause) {
        this(file + ", line " + line, cause);
    }

    BadDataFile(String place, String cause) {
        super((place + ": " + cause).replaceAll("\\p{Cntrl}+", " "));
    }
}
