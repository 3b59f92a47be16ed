package dev.quorate.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Each Java block of the library's manual is an excerpt of one source of the module `examples`:
/// some of its imports, then consecutive code. Only white space and Javadoc may differ.
class JavaExcerptsTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```java$(.*?)^ *```");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;$");

    @Test
    void everyJavaBlockIsCompiled() throws IOException {
        Path examples = ProjectFiles.ROOT.resolve("examples/src");
        List<String> sources = new ArrayList<>();
        for (Path file : ProjectFiles.endingWith(".java")) {
            if (file.startsWith(examples.resolve("main/java"))
                    || file.startsWith(examples.resolve("test/java"))) {
                sources.add(Files.readString(file));
            }
        }
        for (String page :
                List.of(
                        "README.md",
                        "docs/embedding.md",
                        "docs/services.md",
                        "docs/tables.md",
                        "docs/engines.md",
                        "docs/client.md",
                        "docs/entities.md",
                        "docs/changes.md",
                        "docs/messages.md",
                        "docs/indexes.md",
                        "docs/transactions.md",
                        "docs/queries.md")) {
            String text = Files.readString(ProjectFiles.ROOT.resolve(page));
            assertThat(BLOCK.matcher(text).results().map(block -> block.group(1)))
                    .as("Java blocks of %s must be excerpts of examples/src", page)
                    .isNotEmpty()
                    .allMatch(block -> sources.stream().anyMatch(code -> isExcerpt(block, code)));
        }
    }

    @Test
    void otherCodeOtherImportsAndJavadocAreNoExcerpts() {
        String source = "import a.B;\n/// old();\nclass C { int i = B.next(1); }";
        assertThat(isExcerpt("import a.B;\n\nint i =\n B.next(1);", source)).isTrue();
        assertThat(isExcerpt("int i = B.next(2);", source)).isFalse();
        assertThat(isExcerpt("import b.B;\nint i = B.next(1);", source)).isFalse();
        assertThat(isExcerpt("old();", source)).isFalse();
    }

    private static boolean isExcerpt(String block, String source) {
        return IMPORT.matcher(block).results().allMatch(line -> source.contains(line.group()))
                && code(source).contains(code(block));
    }

    private static String code(String text) {
        return IMPORT.matcher(text).replaceAll("").replaceAll("///.*|\\s+", "");
    }
}
