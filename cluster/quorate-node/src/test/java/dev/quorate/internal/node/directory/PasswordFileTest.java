package dev.quorate.internal.node.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordFileTest {
    @TempDir Path directory;

    @Test
    void aPasswordIsReadAsEditorsSaveIt() throws IOException {
        Path file = directory.resolve("password");
        String text = "\uFEFFgrüne Soße\r\n\r\n";
        Files.writeString(file, text);
        assertThat(PasswordFile.read(file)).isEqualTo(Bytes.utf8("grüne Soße"));
        Files.writeString(file, text, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> PasswordFile.read(file))
                .hasMessageContainingAll(file.toString(), "save the file as UTF-8");
    }

    @Test
    void aFileWithoutOnePasswordIsRefused() throws IOException {
        Path file = directory.resolve("password");
        assertThatThrownBy(() -> PasswordFile.read(file)).hasMessageContaining("no readable file");
        for (String content : List.of("", "\n", "secret\nother\n")) {
            Files.writeString(file, content);
            assertThatThrownBy(() -> PasswordFile.read(file))
                    .hasMessageContaining("one line")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void aCommentOrATrailingSpaceIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "# Generated file\n\n");
        assertThatThrownBy(() -> PasswordFile.read(file)).hasMessageContaining("comment");
        Files.writeString(file, "sesame \n");
        assertThatThrownBy(() -> PasswordFile.read(file)).hasMessageContaining("white space");
    }
}
