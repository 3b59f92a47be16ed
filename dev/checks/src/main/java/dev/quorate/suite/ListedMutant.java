package dev.quorate.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A mutant as its heading in `tools/mutants` names it.
///
/// @param list the name of its file, without `.txt`
record ListedMutant(String name, String module, String list) {
    static List<ListedMutant> readAll(Path directory) throws IOException {
        List<ListedMutant> all = new ArrayList<>();
        try (Stream<Path> lists = Files.list(directory)) {
            for (Path list : lists.sorted().toList()) {
                Files.readAllLines(list).stream()
                        .filter(line -> line.startsWith("=== "))
                        .map(line -> line.split(" +"))
                        .forEach(words ->
                                all.add(
                                        new ListedMutant(
                                                words[1],
                                                words[2],
                                                list.getFileName()
                                                        .toString()
                                                        .replace(".txt", ""))));
            }
        }
        return all;
    }
}
