package dev.quorate.suite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The subjects of `tools/subjects.txt`, which explains its fields. `./build` runs this file as a
/// source, so it uses only the JDK.
public final class Subjects {
    static final String DOCS = "docs";
    private static final int USAGE_ERROR = 64;
    private static final Pattern TEST_FILE =
            Pattern.compile("(?:[^/]+/)?([^/]+)/src/test/.*?([^/]+?)(\\.java)?");
    private static final Pattern MUTANT_LIST = Pattern.compile("tools/mutants/(.*)\\.txt");

    /// The words of each field, by subject.
    private final Map<String, Map<String, List<String>>> fields = new LinkedHashMap<>();

    Subjects(List<String> lines) {
        Map<String, List<String>> subject = new LinkedHashMap<>();
        for (String line : lines) {
            List<String> words = List.of(line.strip().split(" +"));
            if (line.startsWith("[")) {
                subject = new LinkedHashMap<>();
                fields.put(line.substring(1, line.indexOf(']')), subject);
            } else if (!line.isBlank() && !line.startsWith("#")) {
                subject.computeIfAbsent(words.getFirst(), _ -> new ArrayList<>())
                        .addAll(words.subList(1, words.size()));
            }
        }
    }

    static Subjects read(Path root) throws IOException {
        return new Subjects(Files.readAllLines(root.resolve("tools/subjects.txt")));
    }

    /// Takes `propose`, with changed files on the standard input, or `scenarios [SUBJECT...]`.
    public static void main(String[] arguments) throws IOException {
        Subjects all = read(Path.of(""));
        if (arguments[0].equals("propose")) {
            IO.println(
                    all.proposal(
                            new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
                                    .lines()
                                    .toList()));
            return;
        }
        List<String> names = List.of(arguments).subList(1, arguments.length);
        all.requireKnown(names);
        List<String> scenarios = names.isEmpty() ? List.of("all") : all.words(names, "scenarios");
        if (scenarios.isEmpty()) {
            fail(names + " has no scenarios.");
        }
        IO.println(String.join(",", scenarios));
    }

    /// Ends the process if a name is no subject.
    void requireKnown(List<String> names) {
        for (String name : names) {
            if (!fields.containsKey(name)) {
                fail("There is no subject " + name + ", only: " + String.join(" ", names()));
            }
        }
    }

    private static void fail(String message) {
        System.err.println(message);
        System.exit(USAGE_ERROR);
    }

    List<String> names() {
        return List.copyOf(fields.keySet());
    }

    List<String> words(Collection<String> subjects, String field) {
        return subjects.stream()
                .flatMap(name ->
                        fields.getOrDefault(name, Map.of()).getOrDefault(field, List.of()).stream())
                .distinct()
                .toList();
    }

    /// Whether a field of one of the subjects matches a text.
    boolean has(Collection<String> subjects, String field, String text) {
        return words(subjects, field).stream().anyMatch(pattern -> matches(pattern, text));
    }

    static boolean matches(String pattern, String text) {
        return text.matches(Pattern.quote(pattern).replace("*", "\\E.*\\Q"));
    }

    String proposal(List<String> files) {
        Set<String> own = new TreeSet<>();
        Set<String> all = new TreeSet<>();
        for (String file : files) {
            own.addAll(of(file));
            all.addAll(file.contains("/src/main/") ? withDependants(of(file)) : of(file));
        }
        if (all.isEmpty()) {
            return files.isEmpty()
                    ? "Nothing has changed. Name an earlier commit: ./build changed COMMIT"
                    : "No slow test depends on this change; mvn verify checks it.";
        }
        List<String> dependants = all.stream().filter(one -> !own.contains(one)).toList();
        String names = String.join(" ", all);
        return "changed:    "
                + String.join(" ", own)
                + (dependants.isEmpty() ? "" : "\ndependants: " + String.join(" ", dependants))
                + "\n\n./build subject "
                + names
                + (words(all, "scenarios").isEmpty() ? "" : "\n./build seeds 20m " + names);
    }

    /// The subjects of a file; all for one that no subject names.
    List<String> of(String file) {
        Matcher test = TEST_FILE.matcher(file);
        Matcher mutants = MUTANT_LIST.matcher(file);
        if (test.matches() && test.group(2).matches(".*(Test|IT)")) {
            return where(name -> has(List.of(name), "tests", test.group(1) + "/" + test.group(2)));
        } else if (test.matches()) {
            // any test of the module may use this class or resource
            return where(name ->
                    words(List.of(name), "tests").stream()
                            .anyMatch(one -> one.startsWith(test.group(1) + "/")));
        } else if (mutants.matches()) {
            return where(name -> has(List.of(name), "mutants", mutants.group(1)));
        }
        return words(names(), "sources").stream()
                .filter(pattern -> matches(pattern, file))
                .max(Comparator.comparingInt(String::length))
                .map(longest -> where(name -> words(List.of(name), "sources").contains(longest)))
                .orElseGet(this::names);
    }

    private List<String> withDependants(List<String> subjects) {
        List<String> more =
                where(name ->
                        subjects.contains(name)
                                || words(List.of(name), "uses").stream()
                                        .anyMatch(subjects::contains));
        return more.size() == subjects.size() ? more : withDependants(more);
    }

    private List<String> where(Predicate<String> condition) {
        return names().stream().filter(condition).toList();
    }
}
