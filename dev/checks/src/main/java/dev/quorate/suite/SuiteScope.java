package dev.quorate.suite;

import java.util.List;

/// Selects the tests and mutants of a run.
sealed interface SuiteScope {
    boolean hasQuickTests(TaggedClass type);

    boolean hasSlowTests(TaggedClass type);

    boolean has(ListedMutant mutant);

    /// Everything, with fresh seeds.
    record All() implements SuiteScope {
        @Override
        public boolean hasQuickTests(TaggedClass type) {
            return true;
        }

        @Override
        public boolean hasSlowTests(TaggedClass type) {
            return true;
        }

        @Override
        public boolean has(ListedMutant mutant) {
            return true;
        }
    }

    /// What CI runs after `mvn verify`. Of the mutants it only checks that their texts fit.
    record Commit() implements SuiteScope {
        @Override
        public boolean hasQuickTests(TaggedClass type) {
            return false;
        }

        @Override
        public boolean hasSlowTests(TaggedClass type) {
            return type.tags().contains("always");
        }

        @Override
        public boolean has(ListedMutant mutant) {
            return false;
        }
    }

    /// The slow tests and mutants of some subjects. The checks of the docs include quick ones.
    record OfSubjects(Subjects subjects, List<String> names, boolean hasMutants)
            implements SuiteScope {
        @Override
        public boolean hasQuickTests(TaggedClass type) {
            return names.contains(Subjects.DOCS) && type.readsDocs(subjects);
        }

        @Override
        public boolean hasSlowTests(TaggedClass type) {
            return type.isOf(subjects, names);
        }

        @Override
        public boolean has(ListedMutant mutant) {
            return hasMutants && subjects.has(names, "mutants", mutant.list());
        }
    }
}
