package dev.quorate.internal.types;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactableTextTest {
    private static String json(String text) {
        return "[\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\",\"next\"]";
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "a›b", "›", "a››", "‹a› b", "a\"b", "a\\", "$1"})
    void noTextEscapesItsMarkers(String text) {
        String document = json("key " + RedactableText.mark(text) + " fails");

        assertThat(RedactableText.hideIn(document)).isEqualTo(json("key ‹hidden› fails"));
        assertThat(RedactableText.showIn(document)).isEqualTo(json("key " + text + " fails"));
    }

    @Test
    void aLongPartWhoseEndWasCutOffIsHiddenUpToTheEndOfItsString() {
        String marked = RedactableText.mark("a›\"".repeat(100_000));

        assertThat(RedactableText.hideIn(json(marked.substring(0, marked.length() - 1))))
                .isEqualTo(json("‹hidden›"));
    }

    @Test
    void aTextWithoutTheSeparatorIsMarkedEntirely() {
        assertThat(RedactableText.markAfter(": ", "a: b: c")).isEqualTo("a: ‹b: c›");
        assertThat(RedactableText.markAfter(": ", "a")).isEqualTo("‹a›");
    }
}
