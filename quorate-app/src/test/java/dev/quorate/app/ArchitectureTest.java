package dev.quorate.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// Allowed dependencies between modules and packages.
@Tag("full")
@Tag("always")
class ArchitectureTest {
    private static final JavaClasses ALL =
            new ClassFileImporter()
                    .withImportOption(location -> !location.contains("/test-classes/"))
                    .importPackages("dev.quorate");

    /// From the lowest to the highest; each may use those before it, except for the cases below.
    private static final List<String> MODULES =
            List.of("storage", "transport", "node", "admin", "listener", "kv", "entities", "app");

    private static final Pattern CLOCK =
            Pattern.compile(
                    "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|time\\.\\w+\\.now)");

    /// Packages of the values that the API passes: metadata, and results of replica checks.
    private static final Set<String> VALUE_PACKAGES =
            Set.of("dev.quorate.metadata", "dev.quorate.check");

    /// Internal classes that signatures of a release name. Do not add to them.
    private static final Set<String> RELEASED_IN_SIGNATURES =
            Set.of(
                    "core.NodeConfig$NodeLimits",
                    "core.NodeInput$Reach",
                    "kv.command.KeyChange",
                    "node.identity.ClusterSecurity",
                    "node.identity.GroupZero",
                    "placement.ClusterLoad",
                    "placement.PlacementConstraints",
                    "placement.Rebalancer$Shift",
                    "placement.WhatIf$Outcome",
                    "raft.RaftConfig$Limits",
                    "raft.RaftConfig$Timing",
                    "storage.JournalOptions",
                    "transport.LinkStats");

    /// In members that only Quorate's own packages call, and that are `@hidden` in Javadoc.
    private static final Set<String> HIDDEN_SIGNATURES =
            Set.of(
                    "Cluster names node.call.RemoteParts",
                    "DeclaredTable names entities.machine.TableHost",
                    "DeclaredTable names entity.EntityType",
                    "Entities names entities.machine.HostedEntities",
                    "Entities names node.call.EntityHost",
                    "Entities names node.call.EntityHost$Unopened",
                    "Entities names node.recovery.StoppedMachines",
                    "Entity names entity.EntityType",
                    "EntityTable names entities.machine.TableHost",
                    "EntityTable names entity.EntityType",
                    "KvStateMachines names kv.keyspace.Keyspace",
                    "KvStateMachines names kv.machine.RowHost",
                    "KvStateMachines names kv.machine.RowProgram",
                    "KvStateMachines names kv.machine.RowStorage",
                    "Quorate names node.EntityClient",
                    "Quorate names node.call.RemoteParts",
                    "Catalog names node.coordination.Appliers",
                    "ClusterMetadata names node.coordination.Appliers",
                    "NodeAdmin names admin.ClientListener",
                    "NodeAdmin names admin.http.AdminServer$TlsListener",
                    "Quorate names node.health.HealthMonitor",
                    "Quorate names transaction.TransactionStatus",
                    "ReplicatedGroup names read.GroupQuery",
                    "StateRestore names backup.MetadataRestore");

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
                            "archive entities indexes plainport",
                            "the released scenarios and test kit run the parts, which use their"
                                    + " nested types and settings"),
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

    @Test
    void classesOfAllModulesAreFound() {
        for (String module : MODULES) {
            assertThat(ALL.stream())
                    .as("classes of " + module)
                    .anyMatch(type -> type.getPackageName().startsWith("dev.quorate." + module));
        }
    }

    @Test
    void onlyTransportUsesQuicAndBouncyCastle() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quorate.transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.handler.codec.quic..", "org.bouncycastle..")
                .check(ALL);
    }

    @Test
    void onlyKvUsesRocksDb() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quorate.kv..")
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
    void onlyAdminUsesTheHttpCodecAndMicrometer() {
        noClasses()
                .that()
                .resideOutsideOfPackages("dev.quorate.admin..", "dev.quorate.examples..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.handler.codec.http..", "io.micrometer..")
                .check(ALL);
    }

    @Test
    void modulesDependOnlyOnLowerOnes() {
        for (int i = 0; i < MODULES.size(); i++) {
            String[] above =
                    MODULES.subList(i + 1, MODULES.size()).stream()
                            .map(module -> "dev.quorate." + module + "..")
                            .toArray(String[]::new);
            if (above.length > 0) {
                noClasses()
                        .that()
                        .resideInAPackage("dev.quorate." + MODULES.get(i) + "..")
                        .should(
                                ArchConditions.dependOnClassesThat(
                                        JavaClass.Predicates.resideInAnyPackage(above)))
                        .check(ALL);
            }
        }
    }

    @Test
    void theListenerNeedsNoLua() {
        noClasses()
                .that()
                .resideInAPackage("dev.quorate.listener..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.quorate.lua..")
                .check(ALL);
    }

    @Test
    void theClientUsesOnlyMessagesAndLocks() {
        noClasses()
                .that()
                .resideInAPackage("dev.quorate.client..")
                .should()
                .dependOnClassesThat(
                        JavaClass.Predicates.resideInAPackage("dev.quorate..")
                                .and(
                                        JavaClass.Predicates.resideOutsideOfPackages(
                                                "dev.quorate.client..",
                                                "dev.quorate.message",
                                                "dev.quorate.mapping..",
                                                "dev.quorate.changes",
                                                "dev.quorate.lock")))
                .check(ALL);
    }

    @Test
    void theCoreOfTheClientUsesNoThreadsClocksOrSockets() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.quorate.client.core..", "dev.quorate.client.resp..")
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
                .resideInAnyPackage("dev.quorate.node..", "dev.quorate.entity..")
                .and()
                .resideOutsideOfPackage("dev.quorate.node.remote..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.quorate.node.remote..")
                .check(ALL);
    }

    @Test
    void theTransportUsesNothingOfTheStorageButItsFiles() {
        noClasses()
                .that()
                .resideInAPackage("dev.quorate.transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.quorate.storage",
                        "dev.quorate.storage.journal..",
                        "dev.quorate.storage.snapshot..")
                .check(ALL);
    }

    @Test
    void simulatorUsesNeitherThreadsOfANodeNorTheUpperModules() {
        noClasses()
                .that()
                .resideInAPackage("dev.quorate.sim..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.quorate.transport..",
                        "dev.quorate.node.runtime..",
                        "dev.quorate.listener..",
                        "dev.quorate.kv..",
                        "dev.quorate.app..")
                .check(ALL);
    }

    @Test
    void onlyTheListedPackagesAreInCycles() {
        Map<String, Set<String>> reached = new TreeMap<>();
        for (JavaClass type : ALL) {
            String own = type.getPackageName();
            type.getDirectDependenciesFromSelf().stream()
                    .map(use -> use.getTargetClass().getBaseComponentType().getPackageName())
                    .filter(used -> used.startsWith("dev.quorate.") && !used.equals(own))
                    .map(ApiSurface::shortName)
                    .forEach(
                            reached.computeIfAbsent(ApiSurface.shortName(own), _ -> new TreeSet<>())
                                    ::add);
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
        slices().matching("dev.quorate." + cycle.root() + ".(**)")
                .should()
                .beFreeOfCycles()
                .check(ALL);
    }

    @Test
    void apiSignaturesNameNoInternalClasses() {
        Set<JavaClass> api = ApiSurface.declared(ALL).collect(Collectors.toSet());
        Set<String> leaks = new TreeSet<>();
        for (JavaClass type : api) {
            ApiSurface.namedBy(type)
                    .filter(named ->
                            !api.contains(named)
                                    && !VALUE_PACKAGES.contains(named.getPackageName()))
                    .map(named -> ApiSurface.shortName(named.getName()))
                    .filter(name -> !RELEASED_IN_SIGNATURES.contains(name))
                    // the packages of tables are API as a whole
                    .filter(name -> !name.startsWith("tables."))
                    .forEach(name -> leaks.add(type.getSimpleName() + " names " + name));
        }
        assertThat(leaks).containsExactlyInAnyOrderElementsOf(HIDDEN_SIGNATURES);
    }

    @Test
    void exactlyThePackagesOfTheApiAreExported() throws IOException {
        Set<String> expected = new TreeSet<>(VALUE_PACKAGES);
        expected.add("dev.quorate.spring"); // the starter is not on this class path
        ApiSurface.declared(ALL).forEach(type -> expected.add(type.getPackageName()));
        RELEASED_IN_SIGNATURES.forEach(
                name -> expected.add(ALL.get("dev.quorate." + name).getPackageName()));
        ALL.stream()
                .map(JavaClass::getPackageName)
                .filter(name -> name.startsWith("dev.quorate.tables"))
                .forEach(expected::add);

        // these jars have no descriptor
        expected.removeIf(name ->
                name.matches("dev\\.quorate\\.(kv|kvsim|entities|indexes|app|spring|tables)\\b.*"));
        assertThat(find("exports (\\S+);", descriptors())).hasSameElementsAs(expected);
    }

    /// The API, and the values that its signatures name.
    @Test
    void javadocShowsOnlyTheApi() throws IOException {
        Set<String> expected = new TreeSet<>(Set.of("spring/*", "kv/command/KeyChange"));
        Stream.of(
                        ApiSurface.declared(ALL),
                        ALL.stream().filter(ApiSurface::isTaught),
                        ApiSurface.declared(ALL)
                                .flatMap(ApiSurface::namedBy)
                                .filter(type -> VALUE_PACKAGES.contains(type.getPackageName())))
                .flatMap(types -> types)
                .map(type ->
                        ApiSurface.isWhole(type.getPackageName())
                                ? type.getPackageName() + ".*"
                                : type.getName().replaceAll("\\$.*", ""))
                .forEach(name -> expected.add(ApiSurface.shortName(name).replace('.', '/')));
        assertThat(
                        find(
                                "<include>dev/quorate/(.*)\\.java</include>",
                                Files.readString(Path.of("../pom.xml"))))
                .containsExactlyElementsOf(expected);
    }

    /// The compiler checks this only for modules with a descriptor.
    @ParameterizedTest
    @CsvSource({
        "dev.quorate.kv, dev.quorate.kv",
        "dev.quorate.entities, dev.quorate.entities",
        "dev.quorate.app, quorate.app"
    })
    void automaticModulesUseOnlyWhatIsExportedToThem(String root, String module)
            throws IOException {
        List<String> readable =
                new ArrayList<>(
                        List.of(
                                root + "..",
                                "dev.quorate.kv..",
                                "dev.quorate.entities",
                                "dev.quorate.lua.."));
        readable.addAll(
                find(
                        "exports (\\S+)(;| to[^;]*\\s" + Pattern.quote(module) + "[,;])",
                        descriptors()));
        if (root.equals("dev.quorate.kv")) {
            // some of its packages are in quorate-rows
            readable.addAll(find("exports (\\S+) to[^;]*dev.quorate.rows", descriptors()));
        }
        noClasses()
                .that()
                .resideInAPackage(root + "..")
                .should()
                .dependOnClassesThat(
                        JavaClass.Predicates.resideInAPackage("dev.quorate..")
                                .and(
                                        JavaClass.Predicates.resideOutsideOfPackages(
                                                readable.toArray(String[]::new))))
                .check(ALL);
    }

    /// The source text of all module descriptors.
    private static String descriptors() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String module :
                List.of(
                        "messages",
                        "client",
                        "core",
                        "storage",
                        "transport",
                        "node",
                        "admin",
                        "listener",
                        "sim")) {
            text.append(
                    Files.readString(
                            Path.of("../quorate-" + module, "src/main/java/module-info.java")));
        }
        return text.toString();
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
