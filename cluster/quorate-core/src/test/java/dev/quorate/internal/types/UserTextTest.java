package dev.quorate.internal.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserTextTest {
    private static final String TEXT = "dir = \"/srv/größe\"\r\n";

    @Test
    void utf8IsReadWithOrWithoutAByteOrderMark() {
        for (String mark : List.of("", "\uFEFF")) {
            assertThat(UserText.decode((mark + TEXT).getBytes(StandardCharsets.UTF_8)))
                    .isEqualTo(TEXT);
        }
        assertThat(UserText.decode(new byte[0])).isEmpty();
    }

    @Test
    void utf16IsRejectedWithOrWithoutAByteOrderMark() {
        for (Charset charset : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            assertThatThrownBy(() -> UserText.decode("sesame\n".getBytes(charset)))
                    .hasMessage("line 1 is not UTF-8 text: save the file as UTF-8");
        }
    }

    @Test
    void aFileInAnotherEncodingIsRejectedWithTheLineNumber() {
        byte[] latin = ("# comment\n" + TEXT).getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> UserText.decode(latin))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("line 2 is not UTF-8 text: save the file as UTF-8");
    }
}
