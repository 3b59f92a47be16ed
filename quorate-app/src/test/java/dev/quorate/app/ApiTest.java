package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A public type of a library is API unless its package's name contains `internal`.
@Tag("full")
@Tag("always")
class ApiTest {
    private static final int TYPES_MAX = 400;
    private static final Pattern EXPORT = Pattern.compile("exports (\\S+);");

    private static List<Path> libraries() throws IOException {
        List<Path> all = new ArrayList<>();
        for (String floor : List.of("cluster", "state", "access", "testkit")) {
            try (Stream<Path> modules = Files.list(Path.of("..", floor))) {
                modules.map(one -> one.resolve("src/main/java")).forEach(all::add);
            }
        }
        return all;
    }

    /// The sources of a library's public types outside of `internal`.
    private static List<Path> apiIn(Path sources) throws IOException {
        List<Path> api = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sources.resolve("dev"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path name = sources.relativize(file);
                if (!name.toString().contains("internal")
                        && Files.readString(file).contains("\npublic ")) {
                    api.add(name);
                }
            }
        }
        return api;
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aLibraryExportsExactlyItsApi(Path sources) throws IOException {
        assertThat(
                        EXPORT.matcher(Files.readString(sources.resolve("module-info.java")))
                                .results()
                                .map(found -> found.group(1)))
                .hasSameElementsAs(
                        apiIn(sources).stream()
                                .map(file ->
                                        file.getParent()
                                                .toString()
                                                .replace(File.separatorChar, '.'))
                                .toList());
    }

    @Test
    void theApiIsSmall() throws IOException {
        int count = 0;
        for (Path sources : libraries()) {
            count += apiIn(sources).size();
        }
        assertThat(count).isBetween(TYPES_MAX / 2, TYPES_MAX);
    }

    /// Through such members the modules of Quorate reach each other.
    @Test
    void onlyTheListedTypesNameInternalOnes() throws IOException {
        Set<String> found = new TreeSet<>();
        for (JavaClass type :
                new ClassFileImporter()
                        .withImportOption(location ->
                                !location.contains("/test-classes/")
                                        && !location.contains("/internal/")
                                        && !location.contains("/quorate/app/"))
                        .importPackages("dev.quorate")) {
            if (isReachable(type)) {
                String name = type.getName().substring("dev.quorate.".length());
                type.getMembers().stream()
                        .filter(member ->
                                isVisible(member) && namesInternal(member.getAllInvolvedRawTypes()))
                        .forEach(member -> found.add(name + "." + member.getName()));
                if (namesInternal(type.getRawInterfaces())
                        || namesInternal(type.getRawSuperclass().stream().toList())) {
                    found.add(name);
                }
            }
        }
        assertThat(found)
                .containsExactlyElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/internal-members.txt"))
                                .stream()
                                .filter(line -> !line.startsWith("#"))
                                .toList());
    }

    private static boolean namesInternal(Collection<JavaClass> types) {
        return types.stream().anyMatch(one -> one.getName().startsWith("dev.quorate.internal."));
    }

    private static boolean isReachable(JavaClass type) {
        return isVisible(type) && type.getEnclosingClass().map(ApiTest::isReachable).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
