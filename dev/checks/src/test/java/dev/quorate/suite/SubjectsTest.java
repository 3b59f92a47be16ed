package dev.quorate.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks `tools/subjects.txt` against the sources. `Suite` checks that every slow test has a
/// subject, and `RecordedSeedsTest` the scenarios.
class SubjectsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern READS_DOCS = Pattern.compile("\\.md\"|GeneratedSection");
    private static final List<String> DOCS = List.of(Subjects.DOCS);

    private final Subjects subjects = Subjects.read(ROOT);

    SubjectsTest() throws IOException {}

    @Test
    void aChangeOfMainCodeProposesItsSubjectAndAllDependants() {
        String proposal = subjects.proposal(List.of("state/quorate-indexes/src/main/java/A.java"));
        assertThat(proposal)
                .contains(
                        "changed:    indexes\n",
                        "dependants: examples releases\n",
                        "./build seeds 20m examples indexes releases");

        assertThat(
                        subjects.proposal(
                                List.of(
                                        "cluster/quorate-node/src/main/java/dev/quorate/node/A.java")))
                .contains("changed:    node\n", " entities", " store", " operations")
                .doesNotContain("journal", "docs");
    }

    @Test
    void docsTestsAndMutantsHaveNoDependants() {
        assertThat(subjects.proposal(List.of("README.md", "docs/images/a.png")))
                .isEqualTo("changed:    docs\n\n./build subject docs");
        assertThat(
                        subjects.proposal(
                                List.of(
                                        "tools/mutants/raft.txt",
                                        "quorate-app/src/test/java/MoveIT.java")))
                .startsWith("changed:    consensus placement\n\n");
    }

    @Test
    void theLongestPatternDecidesAndAnUnknownFileConcernsAll() {
        assertThat(
                        subjects.of(
                                "cluster/quorate-core/src/main/java/dev/quorate/internal/placement/A.java"))
                .containsExactly("placement");
        assertThat(subjects.of("state/quorate-rows/src/main/java/A.java"))
                .containsExactly("store", "entities");
        assertThat(subjects.of("pom.xml")).isEqualTo(subjects.names());
    }

    @Test
    void ciRunsOnlyTheTaggedTestsAndNoMutant() {
        SuiteScope ci = new SuiteScope.Commit();

        assertThat(ci.hasSlowTests(new TaggedClass("m", "AIT", Set.of("full", "always"), false)))
                .isTrue();
        assertThat(ci.hasSlowTests(new TaggedClass("m", "AIT", Set.of("full"), false))).isFalse();
        assertThat(ci.has(new ListedMutant("a", "m", "raft"))).isFalse();
    }

    @Test
    void everyMutantHasASubjectAndEveryPatternAMatch() throws IOException {
        List<String> all = subjects.names();
        List<String> lists =
                ListedMutant.readAll(ROOT.resolve("tools/mutants")).stream()
                        .map(ListedMutant::list)
                        .distinct()
                        .toList();
        Set<String> tests = testClasses().keySet();

        assertThat(lists).allMatch(list -> subjects.has(all, "mutants", list));
        assertThat(subjects.words(all, "mutants"))
                .allMatch(one -> lists.stream().anyMatch(list -> Subjects.matches(one, list)));
        assertThat(subjects.words(all, "tests"))
                .allMatch(one -> tests.stream().anyMatch(test -> Subjects.matches(one, test)));
        assertThat(all).containsAll(subjects.words(all, "uses"));
    }

    @Test
    void everyTestThatReadsTheDocsBelongsToTheirSubject() throws IOException {
        List<String> readers = new ArrayList<>();
        for (Map.Entry<String, Path> test : testClasses().entrySet()) {
            if (READS_DOCS.matcher(Files.readString(test.getValue())).find()
                    && !test.getKey().endsWith("/SubjectsTest")) {
                readers.add(test.getKey());
            }
        }
        assertThat(readers).isNotEmpty().allMatch(test -> subjects.has(DOCS, "tests", test));
    }

    /// By module and name.
    private static Map<String, Path> testClasses() throws IOException {
        Map<String, Path> found = new TreeMap<>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (Path module :
                    modules.filter(one -> Files.isDirectory(one.resolve("src/test"))).toList()) {
                try (Stream<Path> files = Files.walk(module.resolve("src/test"))) {
                    files.filter(file -> file.toString().matches(".*(Test|IT)\\.java"))
                            .forEach(file ->
                                    found.put(
                                            module.getFileName()
                                                    + "/"
                                                    + file.getFileName()
                                                            .toString()
                                                            .replace(".java", ""),
                                            file));
                }
            }
        }
        return found;
    }
}
