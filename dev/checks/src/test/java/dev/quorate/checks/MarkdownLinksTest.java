package dev.quorate.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Relative links in Markdown files lead to files and headings that exist.
class MarkdownLinksTest {
    private static final Pattern LINK =
            Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    @Test
    void allLinksResolve() throws IOException {
        List<Path> pages = ProjectFiles.endingWith(".md");
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            brokenLinks(page).forEach(link -> broken.add(page + ": " + link));
        }
        assertThat(pages).hasSizeGreaterThan(50);
        assertThat(broken).isEmpty();
    }

    /// The site has only the pages that an index lists.
    @Test
    void everyPageOfTheManualIsInAnIndex() throws IOException {
        Path docs = ProjectFiles.ROOT.resolve("docs");
        List<Path> pages =
                ProjectFiles.endingWith(".md").stream()
                        .filter(page -> page.startsWith(docs))
                        .toList();
        Set<Path> listed = new HashSet<>(Set.of(docs.resolve("README.md")));
        for (Path index : pages.stream().filter(page -> page.endsWith("README.md")).toList()) {
            LINK.matcher(prose(index))
                    .results()
                    .forEach(link -> listed.add(index.resolveSibling(link.group(1)).normalize()));
        }
        assertThat(pages).isNotEmpty().isSubsetOf(listed);
    }

    @Test
    void missingFilesAndHeadingsAreFound(@TempDir Path directory) throws IOException {
        String text =
"""
# Stop, `drain`
# Stop, `drain`
[a](#stop-drain) [b](page.md#stop-drain-1) [c](https://example.org) `[d](code)`
[e](gone.md) [f](#comment)
```
# comment
```
""";
        Path page = Files.writeString(directory.resolve("page.md"), text);
        assertThat(brokenLinks(page)).containsExactly("(gone.md)", "(#comment)");
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        Matcher link = LINK.matcher(prose(page).replaceAll("`[^`]*`", ""));
        while (link.find()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            String anchor = link.group(2);
            if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
                broken.add(link.group().substring(1));
            }
        }
        return broken;
    }

    /// The anchors that GitHub derives from the headings.
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(prose(page));
        while (heading.find()) {
            String name =
                    heading.group(1)
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N} _-]", "")
                            .replace(' ', '-');
            String unique = name;
            for (int i = 1; !anchors.add(unique); i++) {
                unique = name + "-" + i;
            }
        }
        return anchors;
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?ms)^ *```.*?^ *```", "");
    }
}
