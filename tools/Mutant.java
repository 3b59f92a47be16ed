import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A known-bad change of one source file, as listed in `tools/mutants/*.txt`.
///
/// @param module the Maven module it belongs to
/// @param file the source, below the repository's root
/// @param scenario the scenario of the simulator that must notice it alone; empty for none
record Mutant(
        String name,
        String module,
        Path file,
        String description,
        String scenario,
        List<Hunk> hunks) {
    /// A change of one place.
    record Hunk(String before, String after) {}

    /// Reads all lists in a directory.
    static List<Mutant> readAll(Path directory) throws IOException {
        List<Mutant> mutants = new ArrayList<>();
        try (Stream<Path> lists = Files.list(directory)) {
            for (Path list : lists.sorted().toList()) {
                Stream.of(("\n" + Files.readString(list)).split("\n=== "))
                        .skip(1)
                        .forEach(block -> mutants.add(parse(block)));
            }
        }
        return mutants;
    }

    private static Mutant parse(String block) {
        String[] parts = block.split("\n---(?:\n|$)");
        String[] head = parts[0].split("\n", 2);
        String[] words = head[0].split(" +");
        List<Hunk> hunks = new ArrayList<>();
        for (int part = 1; part < parts.length; part++) {
            String[] sides = (parts[part] + "\n").split("\n\\+\\+\\+\n", 2);
            if (sides.length != 2) {
                throw new IllegalArgumentException(words[0] + ": a change without +++");
            }
            hunks.add(new Hunk(sides[0], sides[1].strip()));
        }
        if (words.length < 3 || words.length > 4 || hunks.isEmpty()) {
            throw new IllegalArgumentException("malformed mutant: " + head[0]);
        }
        return new Mutant(
                words[0],
                words[1],
                Path.of(words[1], "src/main/java/dev/quorate", words[2]),
                head[1].strip(),
                words.length > 3 ? words[3] : "",
                hunks);
    }

    /// The changed source.
    ///
    /// @throws IllegalStateException if the text is not there, or there more than once
    String source() throws IOException {
        String source = Files.exists(file) ? Files.readString(file) : "";
        for (Hunk hunk : hunks) {
            source = replace(source, hunk);
        }
        return source;
    }

    /// White space does not matter, so that a formatter may break lines elsewhere.
    private String replace(String source, Hunk hunk) {
        StringBuilder dense = new StringBuilder();
        List<Integer> places = new ArrayList<>();
        for (int at = 0; at < source.length(); at++) {
            if (!Character.isWhitespace(source.charAt(at))) {
                dense.append(source.charAt(at));
                places.add(at);
            }
        }
        String wanted = hunk.before().replaceAll("\\s", "");
        int found = dense.indexOf(wanted);
        if (wanted.isEmpty() || found < 0 || dense.indexOf(wanted, found + 1) >= 0) {
            throw new IllegalStateException(
                    "%s: its text is %s in %s; bring tools/mutants up to date:%n%s"
                            .formatted(
                                    name,
                                    found < 0 ? "not there" : "there more than once",
                                    file,
                                    hunk.before()));
        }
        return source.substring(0, places.get(found))
                + hunk.after()
                + source.substring(places.get(found + wanted.length() - 1) + 1);
    }
}
