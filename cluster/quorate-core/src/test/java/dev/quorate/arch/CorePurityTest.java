package dev.quorate.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Architecture rules of the core.
class CorePurityTest {
    private static final JavaClasses CORE =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    // the class path may have other modules, too
                    .withImportOption(location -> location.contains("/quorate-core/"))
                    .importPackages("dev.quorate");

    /// Every package of the core, and those that it may use besides `types` and `olddata`.
    private static final String LAYERS =
            """
            types:
            olddata:
            boundary:
            raft:
            swim:
            relay:
            api: boundary
            effect: api
            metadata: api
            shard: api
            transaction: api effect
            views: api
            read: api transaction
            check: api metadata raft
            placement: metadata
            enrolment: api metadata placement
            coordination: api metadata
            feed: metadata
            session: api check effect raft read shard transaction
            wire: api check metadata placement raft swim transaction
            core: api check effect metadata placement raft read session shard swim transaction wire
            backup: api metadata read session shard
            lane: api backup boundary check core effect raft read session shard transaction views
            recovery: api backup core metadata raft session shard transaction
            """;

    @Test
    void coreClassesAreFound() {
        assertThat(CORE.size()).isGreaterThan(40);
    }

    @Test
    void coreUsesNoInputOutputAndNoThreads() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.net..",
                        "java.util.concurrent..",
                        "org.slf4j..",
                        "java.util.logging..")
                .because("the core decides; the shell acts")
                .check(CORE);
    }

    @Test
    void coreUsesNoClockAndNoRandomness() {
        noClasses()
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, SecureRandom.class, Random.class, Clock.class)
                .because("time and randomness come in as arguments")
                .check(CORE);
    }

    @Test
    void packagesFormNoCycle() {
        Set<String> earlier = new TreeSet<>();
        LAYERS.lines()
                .map(line -> List.of(line.split(":? +|:$")))
                .forEach(words -> {
                    earlier.add(words.getFirst());
                    assertThat(earlier).containsAll(words);
                });
    }

    @Test
    void packagesDependOnlyOnThoseBelow() {
        Map<String, List<String>> allowed = new TreeMap<>();
        LAYERS.lines()
                .map(line -> List.of(line.split(":? +|:$")))
                .forEach(words -> allowed.put(words.getFirst(), words));
        Set<String> violations = new TreeSet<>();
        for (JavaClass type : CORE) {
            List<String> usable = allowed.get(layerOf(type));
            assertThat(usable).as("the layer of %s", type.getName()).isNotNull();
            type.getDirectDependenciesFromSelf().stream()
                    .map(use -> use.getTargetClass().getBaseComponentType())
                    .filter(used -> used.getName().startsWith("dev.quorate."))
                    .map(CorePurityTest::layerOf)
                    .filter(used ->
                            !Set.of("types", "olddata").contains(used) && !usable.contains(used))
                    .forEach(used -> violations.add(type.getName() + " uses " + used));
        }
        assertThat(violations).isEmpty();
    }

    /// A package of the API and its internal one are one layer.
    private static String layerOf(JavaClass type) {
        return type.getName()
                .replace(".internal.machine.", ".api.")
                .replace(".internal.", ".")
                .split("\\.", -1)[2];
    }
}
