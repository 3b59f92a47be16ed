package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/// Every `quorate` command in the documentation and the examples exists with its options.
class DocumentedCommandsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /// In blocks the command may follow others, such as `sudo`.
    private static final Pattern IN_BLOCK =
            Pattern.compile("^(?:[^#\"'|]*?(?:[ (]|\\./))?quorate (?!quorate )([a-z-].*)$");

    private static final Pattern IN_TEXT = Pattern.compile("`quorate ([a-z-][^`]*)`");
    private static final Pattern END = Pattern.compile(" +#.*| *[|>)&;].*| {2,}[a-z].*");
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    /// Programs of their own, which the script starts.
    private static final Set<String> OTHER_PROGRAMS = Set.of("sim", "bench", "rehearse");

    private static final Map<String, String> EXAMPLES = Map.of("NODE", "1", "INTO", "1", "…", "1");

    @Test
    void everyCommandInTheDocumentationExists() throws IOException {
        List<String> wrong = new ArrayList<>();
        int checked = 0;
        for (Path page : pages()) {
            for (String command : commands(Files.readString(page))) {
                checked++;
                try {
                    parse(command);
                } catch (ParameterException e) {
                    wrong.add(ROOT.relativize(page) + ": " + command + ": " + e.getMessage());
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(checked).isGreaterThan(80);
    }

    @Test
    void unknownOptionIsFound() {
        List<String> commands = commands("```\nsudo quorate status --wiat  # waits\n```\n");
        assertThat(commands).containsExactly("status --wiat");
        assertThat(catchThrowable(() -> parse(commands.getFirst())))
                .isInstanceOf(ParameterException.class);
    }

    private static void parse(String command) {
        List<String> arguments = new ArrayList<>();
        Matcher words = WORD.matcher(command);
        while (words.find()) {
            String word = words.group(1) == null ? words.group(2) : words.group(1);
            arguments.add(EXAMPLES.getOrDefault(word, word));
        }
        if (!OTHER_PROGRAMS.contains(arguments.getFirst())) {
            String[] all = arguments.toArray(String[]::new);
            try {
                var _ = Main.commandLine(all).parseArgs(all);
            } catch (MissingParameterException abbreviated) {
                // the text mentions a command without all its arguments
            }
        }
    }

    /// The arguments of all `quorate` commands on a page.
    private static List<String> commands(String page) {
        List<String> found = new ArrayList<>();
        String[] parts = page.split("(?m)^```", -1);
        for (int i = 0; i < parts.length; i++) {
            if (i % 2 == 0) {
                Matcher text = IN_TEXT.matcher(parts[i].replace('\n', ' '));
                while (text.find()) {
                    found.add(END.matcher(text.group(1)).replaceFirst(""));
                }
            } else {
                for (String line : parts[i].replaceAll("\\\\\n *", "").split("\n", -1)) {
                    Matcher block = IN_BLOCK.matcher(line);
                    if (block.matches()) {
                        found.add(END.matcher(block.group(1)).replaceFirst(""));
                    }
                }
            }
        }
        return found;
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md")
                                    .map(ROOT::resolve),
                            files.filter(file -> file.toString().endsWith(".md")))
                    .sorted()
                    .toList();
        }
    }
}
