package dev.quorate.internal.transport.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// PEM files as people edit them give the same objects, or are refused.
class PemFileTest {
    private static final byte[] FIRST = {1, 2, 3, 4};
    private static final byte[] SECOND = {5};
    private static final String ONE = PemFile.encode("THING", FIRST);
    private static final String OTHER = PemFile.encode("THING", SECOND);

    @TempDir private Path directory;

    private List<byte[]> objects(String text) throws IOException {
        return PemFile.decode(
                "THING", PemFile.read(Files.writeString(directory.resolve("a.pem"), text)));
    }

    @Test
    void textAroundTheObjectsDoesNotCount() throws IOException {
        for (String text :
                List.of(
                        "\uFEFF" + (ONE + OTHER).replace("\n", "\r\n"),
                        ONE.indent(4) + OTHER.strip(),
                        "Zürich\n" + ONE + PemFile.encode("KEY", FIRST) + OTHER,
                        OTHER.replaceAll("(?m)^", "# ") + ONE + OTHER,
                        "/*\n" + OTHER + "*/\n" + ONE + OTHER)) {
            assertThat(objects(text)).as(text).containsExactly(FIRST, SECOND);
        }
    }

    @Test
    void aDamagedObjectIsNotSkipped() {
        for (String text :
                List.of(
                        "text " + ONE + OTHER,
                        ONE.strip() + OTHER,
                        ONE.replace("AQID", "A!ID") + OTHER,
                        ONE + OTHER.replace("-----END THING-----", ""))) {
            assertThatThrownBy(() -> objects(text), text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void anotherEncodingIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("a.pem"), ONE, UTF_16);
        assertThatThrownBy(() -> PemFile.read(file))
                .hasMessage(file + " line 1 is not UTF-8 text: save the file as UTF-8");
    }
}
