package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.quorate.app.output.SecurityTables;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A user's text cannot forge a line, or control a terminal.
class ControlCharactersTest {
    private static final String TEXT = "a\033[2J\rb\nFORGED";

    @Test
    void onlyTheFirstLineOfALogEventBeginsAtTheMargin() {
        LoggerContext context = new LoggerContext();
        EscapingLayout layout = new EscapingLayout();
        layout.setContext(context);
        layout.setPattern("%level %msg%n");
        layout.start();

        String event =
                layout.doLayout(
                        new LoggingEvent(
                                "",
                                context.getLogger("test"),
                                Level.WARN,
                                TEXT,
                                new IllegalStateException(TEXT),
                                null));

        assertThat(event)
                .doesNotContain("\033", "\rb")
                .contains("IllegalStateException")
                .endsWith("\n");
        assertThat(event.lines().skip(1)).allMatch(line -> line.startsWith("\t"));
    }

    @Test
    void aCellOfATableStaysInItsRow() {
        assertThat(SecurityTables.table(List.of(List.of(TEXT, "x"))))
                .hasLineCount(1)
                .doesNotContain("\033");
    }

    @Test
    void outputErrorsAndUsageErrorsAreEscaped(@TempDir Path directory) {
        String named = directory.resolve("a\033[2J").toString();
        for (String[] arguments :
                List.of(
                        new String[] {"config", "check", "--dir", named},
                        new String[] {"status", named},
                        new String[] {
                            "init",
                            "--dir",
                            named,
                            "--node",
                            "127.0.0.1:7400,127.0.0.1:7000,127.0.0.1:8081"
                        })) {
            StringWriter printed = new StringWriter();
            Main.commandLine(arguments)
                    .setOut(new PrintWriter(printed))
                    .setErr(new PrintWriter(printed))
                    .execute(arguments);

            assertThat(printed.toString()).contains("a\\u001b[2J").doesNotContain("\033[2J");
        }
    }
}
