package dev.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.app.cluster.MemoryPlan.Request;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// From the setting `memory` and the machine to sizes and JVM options.
class MemoryPlanTest {
    private static final long MIB = 1 << 20;
    private static final HostMachine MACHINE = new HostMachine(24_102 * MIB, 2, 0);

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        // machine, dev nodes, total, heap, store
        "400, 0, 512, 256, 64",
        "1536, 0, 1152, 640, 128",
        "2048, 0, 1536, 1024, 128",
        "3900, 0, 2048, 1024, 256",
        "24102, 0, 12288, 6144, 4096",
        "131072, 0, 65536, 16384, 40448",
        "7936, 3, 1984, 1024, 240",
        "24102, 3, 4096, 2048, 1024",
        "131072, 3, 4096, 2048, 1024",
        "4000, 9, 512, 256, 64"
    })
    void theDefaultFollowsTheMachine(long mib, int devNodes, long total, long heap, long store) {
        HostMachine machine = new HostMachine(mib * MIB, 2, devNodes);
        assertThat(MemoryPlan.of(Request.DEFAULT, machine))
                .isEqualTo(plan(total, heap, store))
                .isEqualTo(MemoryPlan.withHeap(Request.DEFAULT, machine, heap * MIB));
    }

    @Test
    void aChosenHeapWins() {
        Request fixed = new Request(OptionalLong.of(8_192 * MIB), EngineKind.ROCKSDB);
        assertThat(MemoryPlan.withHeap(fixed, MACHINE, 1_024 * MIB))
                .isEqualTo(plan(8_192, 1_024, 5_632));
        assertThat(MemoryPlan.withHeap(fixed, MACHINE, 8_192 * MIB).isExceeded()).isTrue();
        assertThat(MemoryPlan.withHeap(Request.DEFAULT, MACHINE, 512 * MIB))
                .isEqualTo(plan(1_024, 512, 128));
        assertThat(MemoryPlan.withHeap(Request.DEFAULT, MACHINE, 12_288 * MIB))
                .isEqualTo(plan(18_432, 12_288, 3_328));
    }

    @Test
    void dataOnTheHeapGetsTheShareOfTheStore() {
        assertThat(MemoryPlan.of(new Request(OptionalLong.empty(), EngineKind.MEMORY), MACHINE))
                .isEqualTo(plan(12_288, 10_240, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "512, 64, 0, -XX:+UseSerialGC",
        "2048, 2, 0, -XX:+UseSerialGC -XX:MaxNewSize=256m",
        "2048, 8, 3, -XX:+UseSerialGC -XX:MaxNewSize=256m",
        "1024, 4, 0, -XX:+UseG1GC -XX:MaxGCPauseMillis=50",
        "2080, 1, 0, -XX:+UseG1GC -XX:MaxGCPauseMillis=50"
    })
    void theCollectorSuitsHeapAndProcessors(long heap, int cpus, int devNodes, String options) {
        assertThat(JvmOptions.collector(heap * MIB, new HostMachine(0, cpus, devNodes)))
                .containsExactly(options.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "memory = \"768MiB\"",
                "\uFEFF# memory = '1GiB'\r\nmemory='768 mib' # less\r\n",
                "memory = '0.75Gi'\n[queries]\nmemory = '1GiB'",
                "\"memory\" = 805306368"
            })
    void theHeapFollowsTheFile(String text) throws IOException {
        Files.writeString(directory.resolve(QuorateConfig.FILE), text);
        assertThat(JvmOptions.of(List.of("start", "--dir=" + directory), "", ""))
                .containsExactlyElementsOf(withJit("-XX:+UseSerialGC", "-Xmx384m"));
    }

    @Test
    void optionsOfTheUserAreNotContradicted() {
        List<String> start = List.of("start", "--dir", directory.toString());
        assertThat(JvmOptions.of(start, "-Xmx1g -Xmx16G", "-XX:-UseTransparentHugePages"))
                .containsExactlyElementsOf(withJit("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50"));
        assertThat(JvmOptions.of(start, "", "-XX:FreqInlineSize=325"))
                .contains("-XX:MaxInlineLevel=6")
                .noneMatch(option -> option.contains("FreqInlineSize"));
        assertThat(JvmOptions.of(start, "-Xmx4g", "-XX:+UseZGC"))
                .isEqualTo(
                        HostMachine.hasHugePages()
                                ? withJit("-XX:+UseTransparentHugePages")
                                : withJit());
        assertThat(JvmOptions.of(List.of("status"), "-XX:+UseG1GC", ""))
                .containsExactly("-Xmx1024m");
    }

    @Test
    void theNodesOfADevClusterAreCounted() throws IOException {
        for (String name : List.of("ca", "node-1", "node-2")) {
            Files.createDirectory(directory.resolve(name));
        }
        assertThat(HostMachine.of(directory.resolve("node-1")).devNodes()).isZero();
        Files.createFile(directory.resolve(DevLayout.NAME));
        assertThat(HostMachine.of(directory.resolve("node-1")).devNodes()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "memory = 8, at least 512MiB",
        "memory = \"512MB\", that is 488MiB",
        "memory = \"1TiB\", has only 24102MiB",
        "memory = \"50%\", or auto",
        "memory = 8GiB, need quotes",
        "raft.memory = \"8GiB\", before the first [section]"
    })
    void badValuesAreLeftToTheNodeWhichExplainsThem(String text, String message)
            throws IOException {
        Files.writeString(directory.resolve(QuorateConfig.FILE), text);
        assertThat(JvmOptions.of(List.of("start", "--dir", directory.toString()), "", ""))
                .anyMatch(option -> option.matches("-Xmx\\d{3,}m"));
        assertThatThrownBy(() -> MemoryPlan.check(QuorateConfig.load(directory), MACHINE))
                .hasMessageContaining(message);
    }

    @Test
    void theVariableOverridesTheFile() throws IOException {
        Files.writeString(directory.resolve(QuorateConfig.FILE), "memory = \"1GiB\"");
        assertThat(
                        Request.of(
                                QuorateConfig.load(
                                        directory, Map.of("QUORATE_MEMORY", " Auto"), Map.of())))
                .isEqualTo(Request.DEFAULT);
    }

    private static MemoryPlan plan(long total, long heap, long store) {
        return new MemoryPlan(total * MIB, heap * MIB, store * MIB);
    }

    private static List<String> withJit(String... options) {
        return Stream.concat(Stream.of(options), JvmOptions.JIT.stream()).toList();
    }
}
