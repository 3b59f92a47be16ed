package dev.quorate.internal.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretTextTest {
    private static final String SECRET = "q3Zk8vN1xTb7LwPe0RfYs5GhUa9JdCm2XoKi4EtBn6A";
    private static final String NOTE = "This file is generated: do not edit it by hand";

    static Stream<String> comments() {
        return Stream.of(
                "# " + NOTE, "  #" + NOTE, "#".repeat(60), "#hunter2", "#" + SECRET, "# " + SECRET);
    }

    static Stream<String> otherComments() {
        return Stream.concat(
                Stream.of(
                                "  // @",
                                "//@",
                                "; @",
                                "-- @",
                                "/* @ */",
                                "/*\n@\n*/",
                                "<!-- @ -->",
                                "<!--\n@\n-->",
                                "REM @",
                                ":: @",
                                "% @",
                                "! @",
                                "' @",
                                "{# @ #}",
                                "=== @ ===",
                                "[@]")
                        .map(style -> style.replace("@", NOTE)),
                Stream.of(
                        "-".repeat(43),
                        "/".repeat(43),
                        "=-".repeat(20),
                        ";generated-file-do-not-edit-it-by-hand"));
    }

    @ParameterizedTest
    @MethodSource("comments")
    void aCommentIsNoSecretBesideOneOrAlone(String comment) {
        assertThat(SecretText.secrets(comment + "\r\n" + SECRET + "\n" + comment))
                .containsExactly(SECRET);
        assertThatThrownBy(() -> SecretText.secrets(comment + "\n\n"))
                .hasMessageContaining("only comments");
    }

    @ParameterizedTest
    @MethodSource("otherComments")
    void aBannerOrACommentOfAnotherLanguageIsRefusedBesideASecretOrAlone(String comment) {
        for (String text : List.of(comment + "\r\n" + SECRET, comment + "\n\n")) {
            assertThatThrownBy(() -> SecretText.secrets(text))
                    .hasMessageContainingAll("line 1", "begin a comment with #")
                    .hasMessageNotContaining(NOTE);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                NOTE,
                "THIS_FILE_IS_GENERATED_DO_NOT_EDIT_IT_BY_HA",
                "ThisFileIsGeneratedDoNotEditItByHand2026",
                "generated-2026-01-05T14-02-59Z-on-web01a",
                "https://wiki.example.org/a1b2c3/ClusterSecrets",
                "$ANSIBLE_VAULT;1.2;AES256;production",
                "00000000000000000000000000000000",
                SECRET + " # old"
            })
    void otherTextBesideASecretIsRefusedWithoutBeingShown(String heading) {
        assertThatThrownBy(() -> SecretText.secrets("\n" + heading + "\n" + SECRET))
                .hasMessageContaining("line 2")
                .hasMessageNotContaining(heading);
    }

    @Test
    void armourIsRefused() {
        assertThatThrownBy(() ->
                        SecretText.secrets(
                                "-----BEGIN KEY-----\n" + SECRET + "\n-----END KEY-----"))
                .hasMessageContaining("PEM");
    }

    @ParameterizedTest
    @ValueSource(strings = {"//@", "--@", ";@", "/*\n@\n*/", "<#\n@\n#>"})
    void aSecretThatIsCommentedOutInAnotherWayIsRefused(String style) {
        assertThatThrownBy(() -> SecretText.secrets(style.replace("@", SECRET) + "\n" + SECRET))
                .hasMessageContaining("line 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "seven green herons # cross the river",
                "'a passphrase in quotes'",
                ";x9$Lq!7",
                "!@#$%^&*()",
                "remember me"
            })
    void anOnlyLineIsAPassphrase(String line) {
        assertThat(SecretText.password(line + "\r\n\r\n")).isEqualTo(line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sesame ", " sesame", "sesame\t", "sesame\u00A0"})
    void whiteSpaceAroundAPasswordIsRefused(String line) {
        assertThatThrownBy(() -> SecretText.password(line + "\n"))
                .hasMessageContaining("white space");
    }

    @Test
    void generatedSecretsShareAFileHoweverTheyBegin() {
        Random random = new Random(1);
        byte[] bytes = new byte[32];
        for (int i = 0; i < 2_000; i++) {
            random.nextBytes(bytes);
            String url = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            String padded = Base64.getEncoder().encodeToString(bytes);
            List<String> all =
                    List.of(
                            url,
                            padded,
                            "--" + url.substring(2),
                            "//" + padded.substring(2),
                            HexFormat.of().formatHex(bytes),
                            UUID.nameUUIDFromBytes(bytes).toString());
            assertThat(SecretText.secrets(String.join("\n", all))).isEqualTo(all);
        }
    }
}
