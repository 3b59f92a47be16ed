package dev.quorate.suite;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Selects the tests and mutants of a run.
sealed interface SuiteScope {
    boolean hasQuickTests(String module);

    List<TaggedClass> slowTests(List<TaggedClass> all);

    List<ListedMutant> mutants(List<ListedMutant> all);

    /// Everything.
    record All() implements SuiteScope {
        @Override
        public boolean hasQuickTests(String module) {
            return true;
        }

        @Override
        public List<TaggedClass> slowTests(List<TaggedClass> all) {
            return all;
        }

        @Override
        public List<ListedMutant> mutants(List<ListedMutant> all) {
            return all;
        }
    }

    /// What CI runs after `mvn verify`: the classes with the tag `always`, and one slice of the
    /// others and of the mutants. Consecutive commits take consecutive slices.
    ///
    /// @param number the length of the commit's history
    record Commit(int number) implements SuiteScope {
        static final int TEST_SLICES = 20;
        static final int MUTANT_SLICES = 25;

        @Override
        public boolean hasQuickTests(String module) {
            return false;
        }

        @Override
        public List<TaggedClass> slowTests(List<TaggedClass> all) {
            Predicate<TaggedClass> always = type -> type.tags().contains("always");
            return Stream.concat(
                            all.stream().filter(always),
                            slice(all.stream().filter(always.negate()).toList(), TEST_SLICES)
                                    .stream())
                    .toList();
        }

        @Override
        public List<ListedMutant> mutants(List<ListedMutant> all) {
            return slice(all, MUTANT_SLICES);
        }

        private <T> List<T> slice(List<T> all, int slices) {
            return IntStream.range(0, all.size())
                    .filter(i -> i % slices == number % slices)
                    .mapToObj(all::get)
                    .toList();
        }
    }

    /// The tests and mutants of the modules that contain changed files.
    ///
    /// @param files paths from the repository's root
    record Changed(List<String> files) implements SuiteScope {
        /// Modules that have many of the tests of other modules.
        private static final Map<String, List<String>> ALSO_TESTS =
                Map.of(
                        "quorate-sim", List.of("quorate-core"),
                        "quorate-kv", List.of("quorate-rows", "quorate-listener", "quorate-lua"),
                        "quorate-app",
                                List.of("quorate-s3", "quorate-client", "quorate-admin", "deploy"),
                        "scenarios",
                                List.of(
                                        "quorate-core",
                                        "quorate-sim",
                                        "quorate-kv-sim",
                                        "quorate-kv",
                                        "quorate-rows",
                                        "quorate-entities",
                                        "quorate-indexes",
                                        "quorate-client"));

        @Override
        public boolean hasQuickTests(String module) {
            return module.equals("checks")
                    || touches(module)
                    || ALSO_TESTS.getOrDefault(module, List.of()).stream().anyMatch(this::touches);
        }

        @Override
        public List<TaggedClass> slowTests(List<TaggedClass> all) {
            return all.stream().filter(type -> hasQuickTests(type.module())).toList();
        }

        @Override
        public List<ListedMutant> mutants(List<ListedMutant> all) {
            return all.stream()
                    .filter(one -> touches(one.module()) || files.contains(one.list()))
                    .toList();
        }

        private boolean touches(String module) {
            return files.stream()
                    .anyMatch(file ->
                            file.startsWith(module + "/")
                                    || file.startsWith("tests/" + module + "/")
                                    || file.equals("pom.xml"));
        }
    }
}
