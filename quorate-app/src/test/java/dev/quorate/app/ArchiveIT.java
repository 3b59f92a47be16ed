package dev.quorate.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.internal.admin.BuildVersion;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archives that the profiles `full` and `release` make.
@Tag("full")
class ArchiveIT {
    private static final Pattern CRATE =
            Pattern.compile("(?:crates\\.io-\\p{XDigit}+|rust.deps)[/\\\\]([\\w-]+)-\\d+\\.");

    @TempDir private Path directory;

    @Test
    void clusterRunsFromTheUnpackedArchive() throws Exception {
        Path home = unpacked();
        assertThat(home.resolve("LICENSE")).exists();
        assertThat(home.resolve("THIRD-PARTY-NOTICES.txt")).exists();
        assertThat(home.resolve("deploy/quorate.service")).exists();
        assertThat(home.resolve("share/bash-completion/completions/quorate"))
                .content()
                .contains("complete -F", "--ready-file");
        Path ready = directory.resolve("ready.json");
        Path cluster = directory.resolve("cluster");
        Process dev =
                quorate(
                        home,
                        "dev",
                        "--dir=" + cluster,
                        "--nodes=3",
                        "--groups=1",
                        "--redis-port=0",
                        "--admin-port=0",
                        "--ready-file=" + ready);
        try {
            await("the cluster is ready")
                    .atMost(Clusters.READY)
                    .until(() -> Files.exists(ready) || !dev.isAlive());
            Process status = quorate(home, "status", "--wait", "--dir=" + cluster);
            assertThat(status.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(printed()).contains("groups: 2 with a leader, 0 without");
            assertThat(status.exitValue()).isZero();
        } finally {
            dev.destroy();
            assertThat(dev.waitFor(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void zipHasTheLibrariesOfAllPlatformsAndANoticeForEachLibrary() throws IOException {
        List<Path> archives = new ArrayList<>();
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(
                        Path.of("target"), "quorate-" + BuildVersion.current() + ".zip")) {
            found.forEach(archives::add);
        }
        assumeTrue(!archives.isEmpty(), "archives need -Pfull, without -Dfast");
        try (FileSystem zip = FileSystems.newFileSystem(archives.getFirst());
                Stream<Path> top = Files.list(zip.getPath("/"))) {
            Path home = top.findFirst().orElseThrow();
            List<String> libraries;
            try (Stream<Path> files = Files.list(home.resolve("lib"))) {
                libraries =
                        files.map(file -> file.getFileName().toString())
                                .filter(name ->
                                        name.endsWith(".jar") && !name.startsWith("quorate-"))
                                .toList();
            }
            assertThat(libraries)
                    .filteredOn(name -> name.startsWith("netty-codec-native-quic"))
                    .map(name -> name.replaceAll(".*Final-|\\.jar", ""))
                    .contains("linux-x86_64", "linux-aarch_64", "osx-x86_64", "osx-aarch_64");
            assertThat(Files.readString(home.resolve("THIRD-PARTY-NOTICES.txt")))
                    .contains(libraries)
                    .contains("LICENSE.boringssl.txt of netty", "LICENSE.quiche.txt of netty")
                    .contains(
                            "Eclipse Public License - v 2.0", "The LevelDB Authors", "Yann Collet")
                    .contains(cratesIn(home.resolve("lib")));
        }
    }

    /// The Rust crates that the native libraries for QUIC name, which an update of Netty may
    /// change.
    private static Set<String> cratesIn(Path libraries) throws IOException {
        Set<String> crates = new TreeSet<>();
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(libraries, "netty-codec-native-quic-*")) {
            for (Path jar : jars) {
                try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar))) {
                    while (in.getNextEntry() != null) {
                        CRATE.matcher(new String(in.readAllBytes(), ISO_8859_1))
                                .results()
                                .forEach(found -> crates.add(" " + found.group(1)));
                    }
                }
            }
        }
        assertThat(crates).contains(" slab");
        return crates;
    }

    private Path unpacked() throws IOException, InterruptedException {
        List<Path> archives = new ArrayList<>();
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(
                        Path.of("target"), "quorate-" + BuildVersion.current() + ".tar.gz")) {
            found.forEach(archives::add);
        }
        assumeTrue(!archives.isEmpty(), "archives need -Pfull, without -Dfast");
        Path target = Files.createDirectory(directory.resolve("unpacked"));
        Process tar =
                new ProcessBuilder("tar", "-xzf", archives.getFirst().toString(), "-C", "" + target)
                        .inheritIO()
                        .start();
        assertThat(tar.waitFor()).isZero();
        try (Stream<Path> entries = Files.list(target)) {
            return entries.findFirst().orElseThrow();
        }
    }

    private Process quorate(Path home, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(home.resolve("bin/quorate").toString());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile()))
                .start();
    }

    private Path output() {
        return directory.resolve("output.txt");
    }

    private String printed() throws IOException {
        return Files.readString(output());
    }
}
