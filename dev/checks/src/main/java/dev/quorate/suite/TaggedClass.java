package dev.quorate.suite;

import java.util.List;
import java.util.Set;

/// A test class, with the tags of all its tests.
///
/// @param hasQuickTests whether a test of it runs only in the first tier
record TaggedClass(String module, String name, Set<String> tags, boolean hasQuickTests) {
    /// The tags of tests in the full tier.
    static final List<String> SLOW = List.of("full", "sized");

    boolean hasSlowTests() {
        return SLOW.stream().anyMatch(tags::contains);
    }

    /// Whether Maven runs it with Failsafe, after packaging.
    boolean isIntegrationTest() {
        return name.endsWith("IT");
    }

    boolean isOf(Subjects subjects, List<String> names) {
        return subjects.has(names, "tests", module + "/" + simpleName());
    }

    boolean readsDocs(Subjects subjects) {
        return isOf(subjects, List.of(Subjects.DOCS));
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
