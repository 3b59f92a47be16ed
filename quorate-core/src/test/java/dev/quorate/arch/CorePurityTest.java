package dev.quorate.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Architecture rules of the core.
class CorePurityTest {
    private static final JavaClasses CORE =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    // used by tests only
                    .withImportOption(location -> !location.contains("/dev/quorate/fuzz/"))
                    .importPackages("dev.quorate");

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
        slices().matching("dev.quorate.(*)..").should().beFreeOfCycles().check(CORE);
    }

    @Test
    void packagesDependOnlyOnThoseBelow() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .withOptionalLayers(true)
                .layer("types")
                .definedBy("dev.quorate.types..")
                .layer("raft")
                .definedBy("dev.quorate.raft..")
                .layer("swim")
                .definedBy("dev.quorate.swim..")
                .layer("metadata")
                .definedBy("dev.quorate.metadata..")
                .layer("feed")
                .definedBy("dev.quorate.feed..")
                .layer("placement")
                .definedBy("dev.quorate.placement..")
                .layer("enrolment")
                .definedBy("dev.quorate.enrolment..")
                .layer("coordination")
                .definedBy("dev.quorate.coordination..")
                .layer("check")
                .definedBy("dev.quorate.check..")
                .layer("session")
                .definedBy("dev.quorate.session..")
                .layer("transaction")
                .definedBy("dev.quorate.transaction..")
                .layer("shard")
                .definedBy("dev.quorate.shard..")
                .layer("api")
                .definedBy("dev.quorate.api..")
                .layer("service")
                .definedBy("dev.quorate.service..")
                .layer("wire")
                .definedBy("dev.quorate.wire..")
                .layer("core")
                .definedBy("dev.quorate.core..")
                .layer("lane")
                .definedBy("dev.quorate.lane..")
                .layer("recovery")
                .definedBy("dev.quorate.recovery..")
                .layer("backup")
                .definedBy("dev.quorate.backup..")
                .whereLayer("backup")
                .mayOnlyBeAccessedByLayers("core", "lane", "recovery")
                .whereLayer("recovery")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("lane")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("service")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("core")
                .mayOnlyBeAccessedByLayers("lane", "recovery")
                .whereLayer("coordination")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("enrolment")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("wire")
                .mayOnlyBeAccessedByLayers("core")
                .whereLayer("api")
                .mayOnlyBeAccessedByLayers(
                        "transaction",
                        "backup",
                        "coordination",
                        "recovery",
                        "metadata",
                        "enrolment",
                        "shard",
                        "check",
                        "session",
                        "service",
                        "wire",
                        "core",
                        "lane")
                .whereLayer("transaction")
                .mayOnlyBeAccessedByLayers("session", "service", "wire", "core", "lane", "recovery")
                .whereLayer("shard")
                .mayOnlyBeAccessedByLayers("backup", "session", "core", "lane", "recovery")
                .whereLayer("placement")
                .mayOnlyBeAccessedByLayers("wire", "core")
                .whereLayer("metadata")
                .mayOnlyBeAccessedByLayers(
                        "backup",
                        "coordination",
                        "feed",
                        "placement",
                        "enrolment",
                        "check",
                        "wire",
                        "core",
                        "recovery")
                .whereLayer("check")
                .mayOnlyBeAccessedByLayers("session", "wire", "core", "lane")
                .whereLayer("session")
                .mayOnlyBeAccessedByLayers("backup", "core", "lane", "recovery")
                .whereLayer("raft")
                .mayOnlyBeAccessedByLayers("check", "session", "wire", "core", "lane", "recovery")
                .whereLayer("swim")
                .mayOnlyBeAccessedByLayers("wire", "core")
                .check(CORE);
    }
}
