package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The part of a page in `docs` between the comments `generated: NAME` and `end of generated`. With
/// `-Ddocs.rewrite`, tests update it instead of comparing it.
final class GeneratedSection {
    private static final String END = "<!-- end of generated -->";

    private final StringBuilder text = new StringBuilder();

    void paragraph(String paragraph) {
        text.append('\n').append(paragraph).append('\n');
    }

    void table(String... columns) {
        text.append('\n');
        row(columns);
        text.append("|---".repeat(columns.length)).append("|\n");
    }

    void row(String... cells) {
        for (String cell : cells) {
            text.append("| ").append(cell.replace("|", "\\|")).append(' ');
        }
        text.append("|\n");
    }

    void assertIsIn(String page, String name) throws IOException {
        Path file = Path.of("..", "docs", page);
        String old = Files.readString(file);
        String begin = "<!-- generated: " + name + " -->\n";
        assertThat(old).as(page).containsSubsequence(begin, END);
        int from = old.indexOf(begin) + begin.length();
        String current =
                old.substring(0, from) + text + "\n" + old.substring(old.indexOf(END, from));
        if (System.getProperty("docs.rewrite") != null) {
            Files.writeString(file, current);
        }
        assertThat(file)
                .as("out of date: run the tests of quorate-app once with -Ddocs.rewrite")
                .hasContent(current);
    }
}
