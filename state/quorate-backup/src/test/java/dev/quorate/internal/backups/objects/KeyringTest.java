package dev.quorate.internal.backups.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Key files, and what decryption says about objects that were tampered with.
class KeyringTest {
    private static final String OLD = "0123456789abcdef".repeat(4);
    private static final String NEW = "fedcba9876543210".repeat(4);
    private static final Bytes SECRET = Bytes.utf8("a password hash, and other data");

    @TempDir private Path directory;

    private Keyring keys(String text, Charset charset) throws IOException {
        return Keyring.read(Files.write(directory.resolve("schlüssel"), text.getBytes(charset)));
    }

    private Keyring keys(String text) throws IOException {
        return keys(text, UTF_8);
    }

    @Test
    void aNewFirstKeyEncryptsAndTheOldOneStillDecrypts() throws IOException {
        Bytes old = keys(OLD).encrypt("file", SECRET);
        Keyring both = keys(NEW + "\n" + OLD);

        assertThat(old.toUtf8()).doesNotContain("password");
        assertThat(keys(OLD).encrypt("file", SECRET)).isNotEqualTo(old);
        assertThat(both.decrypt("file", old, "x")).isEqualTo(SECRET);
        assertThat(keys(NEW).decrypt("file", both.encrypt("file", SECRET), "x")).isEqualTo(SECRET);
        assertThatThrownBy(() -> keys(NEW).decrypt("file", old, "x"))
                .isInstanceOf(Keyring.WrongKey.class)
                .hasMessageContainingAll(
                        "x is encrypted with the key " + keys(OLD).id(), "has only " + both.id());
        assertThatThrownBy(() -> Keyring.NONE.decrypt("file", old, "x"))
                .hasMessageContaining("--key-file");
    }

    @Test
    void everyChangeTruncationAndSwapIsNamed() throws IOException {
        Keyring keys = keys(OLD);
        byte[] whole = keys.encrypt("file", SECRET).toByteArray();

        for (int at = 0; at < whole.length; at++) {
            Bytes cut = Bytes.wrap(Arrays.copyOf(whole, at));
            assertThatThrownBy(() -> keys.decrypt("file", cut, "x"))
                    .hasMessageContaining("x is damaged: it is truncated");
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            assertThatThrownBy(() -> keys.decrypt("file", Bytes.wrap(changed), "x"))
                    .isInstanceOf(BackupFailed.class)
                    .hasMessageContaining(at > 64 ? "x is damaged: it was changed" : "x is ");
        }
        assertThatThrownBy(() -> keys.decrypt("other", Bytes.wrap(whole), "x"))
                .hasMessageContaining("swapped");
        assertThatThrownBy(() -> keys.decrypt("file", Bytes.wrap(new byte[100]), "x"))
                .hasMessageContaining("not encrypted");
    }

    @Test
    void filesAsEditorsSaveThemGiveTheSameKey() throws IOException {
        String id = keys(OLD).id();
        String edited =
                "\uFEFF# für Sicherungen\r\n\r\n  " + OLD.toUpperCase(Locale.ROOT) + " # 2026\r\n";

        assertThat(keys(edited).id()).isEqualTo(id);
        assertThatThrownBy(() -> keys(edited, StandardCharsets.UTF_16LE))
                .hasMessageContainingAll("schlüssel", "saved as UTF-8");
        assertThat(keys(Base64.getEncoder().encodeToString(HexFormat.of().parseHex(OLD))).id())
                .isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# nothing", "hunter2", "0123456789abcdef", "\u00ff\u00fd"})
    void anInvalidFileIsNamedWithoutItsContent(String text) {
        assertThatThrownBy(() -> keys(text, StandardCharsets.ISO_8859_1))
                .hasMessageContainingAll("schlüssel", "openssl rand -hex 32")
                .hasMessageNotContainingAny("hunter2", "0123456789");
    }

    @Test
    void aBannerOrACommentOfAnotherLanguageIsRefused() {
        for (String line :
                List.of("/".repeat(43), "// keys", "//keys/for/the/backups/of/production/europe")) {
            assertThatThrownBy(() -> keys(line + "\n" + OLD))
                    .hasMessageContainingAll("in line 1", "comments begin with #");
        }
    }
}
