package dev.quorate.app.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Colours of tables.
class TerminalColoursTest {
    private static final String TABLE =
            """
            NODE  REACH    LINK  RTT ms
            1     alive    up    0.1
            2     dead     down  0.2
            3     suspect  up    0.3

            problem: Node 2 is silent.
            """;

    @Test
    void statesThatNeedAttentionAreColoured() {
        assertThat(TerminalColours.painted(TABLE))
                .isEqualTo(
                        """
                        \u001b[1mNODE  REACH    LINK  RTT ms\u001b[0m
                        1     alive    up    0.1
                        2     \u001b[31mdead\u001b[0m     \u001b[31mdown\u001b[0m  0.2
                        3     \u001b[33msuspect\u001b[0m  up    0.3

                        \u001b[31mproblem:\u001b[0m Node 2 is silent.
                        """);
    }

    @Test
    void programsGetPlainText() {
        assertThat(TerminalColours.paint(TABLE)).isEqualTo(TABLE);
    }
}
