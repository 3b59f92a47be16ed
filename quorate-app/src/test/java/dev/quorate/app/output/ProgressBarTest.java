package dev.quorate.app.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.output.ProgressBar.Progress;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressBarTest {
    private static final long SECOND = 1_000_000_000L;

    private final StringWriter printed = new StringWriter();

    @Test
    void withoutATerminalEachChangeIsALineWithTheTimeLeft() {
        try (ProgressBar bar = new ProgressBar(new PrintWriter(printed), /* isBar= */ false)) {
            bar.show(new Progress(0, 5, "none has moved"), 0);
            bar.show(new Progress(0, 5, "none has moved"), 4 * SECOND);
            bar.show(new Progress(2, 5, "2 have moved"), 10 * SECOND);
            bar.show(new Progress(5, 5, "all have moved"), 25 * SECOND);
        }

        assertThat(printed.toString().lines())
                .containsExactly(
                        "none has moved.", "2 have moved, about 15 s left.", "all have moved.");
    }

    @Test
    void aTerminalShowsABarInOneLine() {
        try (ProgressBar bar = new ProgressBar(new PrintWriter(printed), /* isBar= */ true)) {
            bar.show(new Progress(0, 0, "nothing to do"), 0);
            bar.show(new Progress(1, 3, "one"), SECOND);
            bar.show(new Progress(2, 3, "two"), 2 * SECOND);
        }

        assertThat(printed.toString())
                .startsWith("\r")
                .containsOnlyOnce("\n")
                .contains("[##########                    ]  33 %  one")
                .contains("[####################          ]  66 %  two, about 1 s left");
    }
}
