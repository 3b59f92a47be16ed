package dev.quorate.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuiteScopeTest {
    @Test
    void consecutiveCommitsRunEveryClassOnceAndTaggedOnesEachTime() {
        TaggedClass always = type("quorate-app", "RecoveryIT", "always");
        List<TaggedClass> others =
                IntStream.range(0, 37)
                        .mapToObj(i -> type("quorate-app", "Backup" + i + "IT", "full"))
                        .toList();
        List<TaggedClass> all = Stream.concat(others.stream(), Stream.of(always)).toList();
        List<TaggedClass> ran = new ArrayList<>();
        for (int i = 0; i < SuiteScope.Commit.TEST_SLICES; i++) {
            ran.addAll(new SuiteScope.Commit(1234 + i).slowTests(all));
            assertThat(ran.remove(always)).isTrue();
        }
        assertThat(ran).containsExactlyInAnyOrderElementsOf(others);
    }

    @Test
    void aChangeSelectsItsModuleTheModulesWithItsTestsAndChangedMutants() {
        SuiteScope scope =
                new SuiteScope.Changed(
                        List.of("quorate-kv-sim/src/A.java", "tools/mutants/new.txt"));
        List<TaggedClass> tests =
                Stream.of("quorate-kv", "quorate-kv-sim", "scenarios")
                        .map(module -> type(module, "ATest", "full"))
                        .toList();
        List<ListedMutant> mutants =
                List.of(
                        new ListedMutant("a", "quorate-kv", "tools/mutants/old.txt"),
                        new ListedMutant("b", "quorate-kv", "tools/mutants/new.txt"),
                        new ListedMutant("c", "quorate-kv-sim", "tools/mutants/old.txt"));

        assertThat(scope.slowTests(tests)).isEqualTo(tests.subList(1, 3));
        assertThat(scope.mutants(mutants)).isEqualTo(mutants.subList(1, 3));
        assertThat(new SuiteScope.Changed(List.of("pom.xml")).slowTests(tests)).isEqualTo(tests);
    }

    private static TaggedClass type(String module, String name, String tag) {
        return new TaggedClass(module, name, Set.of(tag), false);
    }

    @Test
    void aChangeInTheFolderOfTestModulesSelectsItsModule() {
        SuiteScope scope = new SuiteScope.Changed(List.of("tests/scenarios/pom.xml"));
        assertThat(scope.hasQuickTests("scenarios")).isTrue();
        assertThat(scope.hasQuickTests("tutorial")).isFalse();
    }
}
