package dev.quorate.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The scripts must run on macOS, which has bash 3.2 and the tools of BSD.
class ScriptsTest {
    /// Features of later versions of bash, and options that only GNU's tools have.
    private static final Pattern NOT_PORTABLE =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\b(mapfile|readarray|coproc|nproc|tac)\\b",
                            "(declare|local) -[a-z]*[Agn]",
                            "\\$\\{\\w+(,|\\^|@[A-Z]|\\[-)",
                            "&>>|\\|&|;;?&|\\[\\[ -v ",
                            "sed -[a-zA-Z]*[irz]\\b|stat -c|date -d|xargs -[a-z]*[rd]\\b|grep"
                                    + " -[a-zA-Z]*P|cp -[a-z]*T|-printf\\b",
                            "\\btar -?[cx]v? "));

    private static final Pattern EMPTY_ARRAY = Pattern.compile("(\\w+)=\\(\\)");

    private static List<Path> scripts() throws IOException {
        List<Path> scripts = new ArrayList<>(ProjectFiles.endingWith(".sh"));
        scripts.removeIf(script -> !script.getParent().endsWith("tools"));
        Stream.of("build", "quorate", "quorate-app/src/main/dist/quorate")
                .map(ProjectFiles.ROOT::resolve)
                .forEach(scripts::add);
        return scripts;
    }

    @Test
    void scriptsUseNothingThatMacOsLacks() throws IOException {
        assertThat(scripts()).hasSizeGreaterThan(5);
        for (Path script : scripts()) {
            String text = Files.readString(script);
            assertThat(text.lines()).as("%s", script).noneMatch(NOT_PORTABLE.asPredicate());
            // with `set -u`, bash 3.2 takes an empty array for an unset variable
            EMPTY_ARRAY
                    .matcher(text)
                    .results()
                    .forEach(array ->
                            assertThat(text)
                                    .as("%s", script)
                                    .doesNotContainPattern(
                                            "(?<!\\+)\"\\$\\{" + array.group(1) + "\\[@]}\""));
        }
    }

    @Test
    void theBuildRunsNoShell() throws IOException {
        for (Path pom : ProjectFiles.endingWith("pom.xml")) {
            assertThat(Files.readAllLines(pom))
                    .as("%s", pom)
                    .filteredOn(line -> line.contains("<executable>"))
                    .allMatch(line -> line.contains(">${java.home}/bin/java"));
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aJdkIsFoundBehindAShim(@TempDir Path directory) throws IOException {
        Path home = directory.resolve("a jdk");
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"26.0.1\"\n");
        Path shim = Files.createDirectories(directory.resolve("usr/bin")).resolve("java");
        for (Path java : List.of(shim, home.resolve("bin/java"))) {
            Files.writeString(java, "#!/bin/sh\necho '    java.home = " + home + "' >&2\n");
            assertThat(java.toFile().setExecutable(true)).isTrue();
        }
        ProcessBuilder builder =
                new ProcessBuilder("/bin/bash", "-euc", ". tools/jdk.sh; find_jdk")
                        .directory(ProjectFiles.ROOT.toFile());
        builder.environment().put("JAVA_HOME", directory.resolve("usr").toString());
        byte[] printed = builder.start().getInputStream().readAllBytes();
        assertThat(new String(printed, UTF_8).strip()).isEqualTo(home.toString());
    }
}
