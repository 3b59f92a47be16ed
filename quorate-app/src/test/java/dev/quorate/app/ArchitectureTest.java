package dev.quorate.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Allowed dependencies between packages, beyond what the descriptors of the modules say.
@Tag("full")
@Tag("always")
class ArchitectureTest {
    private static final JavaClasses ALL =
            new ClassFileImporter()
                    .withImportOption(location -> !location.contains("/test-classes/"))
                    .importPackages("dev.quorate");

    private static final List<String> MODULES =
            List.of("storage", "transport", "node", "admin", "listener", "kv", "entities", "app");

    private static final Pattern CLOCK =
            Pattern.compile(
                    "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|time\\.\\w+\\.now)");

    /// A root package, and those below it that it both uses and is used by.
    record Cycle(String root, String below, String reason) {
        Stream<String> packages() {
            return Stream.concat(
                    Stream.of(root), Stream.of(below.split(" ")).map(name -> root + "." + name));
        }
    }

    /// Do not add to them.
    private static final List<Cycle> CYCLES =
            List.of(
                    new Cycle(
                            "node",
                            "call call.body call.stepped call.view coordination health liveness"
                                    + " memory peer query runtime supervision transaction",
                            "Quorate assembles the parts, which use released types beside it, such"
                                    + " as Scheduler and the exceptions"),
                    new Cycle(
                            "transport",
                            "bulk link quic tcp tls",
                            "the released Links and NodeIdentity create their implementations"),
                    new Cycle(
                            "sim",
                            "cluster invariant operator workload world",
                            "the released test kit runs the parts, which use the Prng and Violation"
                                    + " that its signatures name"),
                    new Cycle(
                            "kvsim",
                            "entities",
                            "the released test kit runs the parts, which use its nested types"),
                    new Cycle(
                            "metadata",
                            "codec rules",
                            "the released MetadataState applies and encodes the entries of its own"
                                    + " package"),
                    new Cycle(
                            "storage",
                            "journal",
                            "Journal is the facade of its parts, which use the released"
                                    + " JournalOptions beside it"),
                    new Cycle(
                            "app",
                            "cli",
                            "scripts and packages start Main, whose subcommands start the node"
                                    + " beside it"));

    /// A package of the API and its internal one count as one.
    private static String shortName(String packageName) {
        return packageName
                .replaceFirst("^dev\\.quorate\\.(internal\\.)?", "")
                .replaceFirst("^machine$", "api");
    }

    @Test
    void classesOfAllModulesAreFound() {
        assertThat(ALL.stream().map(type -> shortName(type.getPackageName()))).containsAll(MODULES);
    }

    /// These run in the simulator like the core, whose own test does not see them.
    @Test
    void servicesAndQueriesDecideWithoutThreadsClocksOrFiles() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "dev.quorate..service",
                        "dev.quorate.internal.gather",
                        "dev.quorate.query",
                        "dev.quorate.internal.query")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.net..",
                        "java.util.concurrent..",
                        "org.slf4j..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, SecureRandom.class, Random.class, Clock.class)
                .orShould()
                .accessTargetWhere(
                        DescribedPredicate.describe(
                                "a clock is read",
                                access ->
                                        CLOCK.matcher(access.getTarget().getFullName())
                                                .lookingAt()))
                .check(ALL);
    }

    @Test
    void onlyTransportUsesQuicAndBouncyCastle() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quorate..transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.handler.codec.quic..", "org.bouncycastle..")
                .check(ALL);
    }

    @Test
    void onlyRowsUseRocksDb() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quorate.internal.rows..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(ALL);
    }

    @Test
    void onlyAppUsesItsLibraries() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quorate.app..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("picocli..", "ch.qos.logback..", "io.opentelemetry..")
                .check(ALL);
    }

    @Test
    void onlyAdminUsesTheHttpCodecAndMeters() {
        noClasses()
                .that()
                .resideOutsideOfPackages("dev.quorate..admin..", "dev.quorate.examples..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.handler.codec.http..", "io.micrometer.core..")
                .check(ALL);
    }

    @Test
    void theCoreOfTheClientUsesNoThreadsClocksOrSockets() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.quorate..client.core..", "dev.quorate..client.resp..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.util.concurrent..",
                        "java.net..",
                        "javax.net..",
                        "java.nio.channels..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java\\.(lang\\.Thread.*|util\\.(Timer|Date)|time\\.(Clock|InstantSource))")
                .orShould()
                .accessTargetWhere(
                        DescribedPredicate.describe(
                                "a clock is read",
                                access ->
                                        CLOCK.matcher(access.getTarget().getFullName())
                                                .lookingAt()))
                .check(ALL);
    }

    @Test
    void nothingInTheNodeUsesTheCallsOfClients() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.quorate..node..", "dev.quorate..entity..")
                .and()
                .resideOutsideOfPackage("dev.quorate.internal.remote..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.quorate.internal.remote..")
                .check(ALL);
    }

    @Test
    void theTransportUsesNothingOfTheStorageButItsFiles() {
        noClasses()
                .that()
                .resideInAPackage("dev.quorate..transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.quorate..storage",
                        "dev.quorate..storage.journal..",
                        "dev.quorate..storage.snapshot..")
                .check(ALL);
    }

    @Test
    void simulatorUsesNeitherThreadsOfANodeNorTheUpperModules() {
        noClasses()
                .that()
                .resideInAPackage("dev.quorate..sim..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.quorate..transport..",
                        "dev.quorate..node.runtime..",
                        "dev.quorate..listener..",
                        "dev.quorate..kv..",
                        "dev.quorate.app..")
                .check(ALL);
    }

    @Test
    void onlyTheListedPackagesAreInCycles() {
        Map<String, Set<String>> reached = new TreeMap<>();
        for (JavaClass type : ALL) {
            String own = shortName(type.getPackageName());
            type.getDirectDependenciesFromSelf().stream()
                    .map(use -> use.getTargetClass().getBaseComponentType().getPackageName())
                    .filter(used -> used.startsWith("dev.quorate."))
                    .map(ArchitectureTest::shortName)
                    .filter(used -> !used.equals(own))
                    .forEach(reached.computeIfAbsent(own, _ -> new TreeSet<>())::add);
        }
        // the transitive closure, by Warshall's algorithm
        reached.forEach((via, further) ->
                reached.values().stream()
                        .filter(used -> used.contains(via))
                        .forEach(used -> used.addAll(List.copyOf(further))));

        assertThat(reached).containsKeys("raft", "node", "lua.vm", "tables.store");
        assertThat(reached.keySet())
                .filteredOn(name -> reached.get(name).contains(name))
                .containsExactlyInAnyOrderElementsOf(
                        CYCLES.stream().flatMap(Cycle::packages).toList());
    }

    /// Each listed cycle passes its root package, so the packages below that are layered.
    @ParameterizedTest
    @FieldSource("CYCLES")
    void noCycleAvoidsTheRoot(Cycle cycle) {
        slices().matching(
                        "dev.quorate."
                                + (cycle.root().equals("app") ? "" : "internal.")
                                + cycle.root()
                                + ".(**)")
                .should()
                .beFreeOfCycles()
                .check(ALL);
    }
}
