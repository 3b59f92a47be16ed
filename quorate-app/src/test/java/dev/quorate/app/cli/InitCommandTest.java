package dev.quorate.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.Main;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Files and errors of `quorate init`.
class InitCommandTest {
    @TempDir Path directory;
    private final StringWriter err = new StringWriter();
    private final StringWriter printed = new StringWriter();

    @Test
    void missingAuthorityIsReported() {
        assertThat(init(directory.resolve("mine"))).isNotZero();
        assertThat(err.toString()).contains("missing").contains("ca.key");
        assertThat(directory.resolve("cluster")).doesNotExist();
    }

    @Test
    void authorityOfAnotherClusterIsRefused() throws IOException {
        Path other = Files.createDirectories(directory.resolve("other"));
        ClusterCa.create(new ClusterId(1, 2)).save(other);

        assertThat(init(other)).isNotZero();
        assertThat(err.toString()).contains("not the root of cluster").doesNotContain("unexpected");
    }

    @Test
    void theAuthorityOfAnEarlierInitIsExplained() throws IOException {
        assertThat(init(null)).isZero();
        Files.move(directory.resolve("cluster/node-1"), directory.resolve("deployed"));

        assertThat(init(null)).isNotZero();
        assertThat(err.toString()).contains("choose another --dir").hasLineCount(1);
    }

    @Test
    void authorityIsCreatedByDefault() throws IOException {
        assertThat(init(null)).isZero();
        assertThat(directory.resolve("cluster/ca/ca.key")).exists();
        assertThat(NodeIdentity.load(directory.resolve("cluster/node-1")).roots()).hasSize(1);
    }

    @Test
    void certificateIsIssuedForARequest() throws IOException {
        // given a node that has created its own key
        Path other = directory.resolve("there");
        StringWriter out = new StringWriter();
        assertThat(run(out, "cert", "request", "--dir", other.toString())).isZero();
        Path request = Files.writeString(directory.resolve("node.csr"), out.toString());

        // when
        assertThat(init(null, "--request", request.toString())).isZero();

        // then the prepared directory has no key, and its certificate matches that key
        Path tls = directory.resolve("cluster/node-1/tls");
        assertThat(tls.resolve("node.key")).doesNotExist();
        Files.copy(tls.resolve("node.pem"), other.resolve("tls/node.pem"));
        Files.copy(tls.resolve("ca.pem"), other.resolve("tls/ca.pem"));
        assertThat(NodeIdentity.load(other).name().node()).isEqualTo(new NodeId(1));
    }

    @Test
    void refusedInitLeavesNoFiles() {
        Path cluster = directory.resolve("cluster");
        String[] arguments = {"init", "--dir", cluster.toString(), "--node"};
        assertThat(
                        run(
                                new StringWriter(),
                                arguments[0],
                                arguments[1],
                                arguments[2],
                                arguments[3],
                                "nowhere,,"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("links.listen = \"nowhere\" is not allowed");
        assertThat(cluster).doesNotExist();
        assertThat(init(null)).isZero();
    }

    @Test
    void settingsAreWrittenForEachNode() throws IOException {
        assertThat(init(null, "--node", "127.0.0.1:2,,", "--set", "raft.heartbeat=50ms")).isZero();
        for (String node : List.of("node-1", "node-2")) {
            assertThat(directory.resolve("cluster/" + node + "/quorate.toml"))
                    .content()
                    .contains("heartbeat = \"50ms\"");
        }
    }

    @Test
    void programsGetTheDirectoriesInJson() {
        StringWriter out = new StringWriter();
        Path cluster = directory.resolve("cluster");
        String[] arguments = {
            "init", "--dir", cluster.toString(), "--node", "127.0.0.1:1,,", "-o", "json"
        };
        assertThat(run(out, arguments)).isZero();
        assertThat(out.toString()).startsWith("{").contains("cluster_id", "/cluster/node-1");
    }

    @Test
    void aClusterWithFewerNodesThanReplicasIsWarned() {
        assertThat(init(null)).isZero();
        assertThat(printed.toString()).contains("no node may fail until there are three");
    }

    @Test
    void aClusterMayBeginWithFewerNodesThanReplicas() {
        assertThat(init(null, "--replication-factor", "16")).isEqualTo(1);
        assertThat(err.toString()).contains("a replication factor is 1..15, not 16");
        assertThat(init(null, "--replication-factor", "3")).isZero();
        assertThat(printed.toString()).contains("Prepared cluster");
    }

    @Test
    void unknownSettingIsRefused() {
        assertThat(init(null, "--set", "raft.hartbeat=50ms")).isEqualTo(1);
        assertThat(err.toString()).contains("raft.hartbeat", "raft.heartbeat");
        assertThat(directory.resolve("cluster")).doesNotExist();
    }

    @Test
    void configCheckFindsErrorsOfStart() throws IOException {
        assertThat(init(null)).isZero();
        String node = directory.resolve("cluster/node-1").toString();
        assertThat(run(new StringWriter(), "config", "check", "--dir", node)).isZero();
        Files.writeString(directory.resolve("cluster/node-1/quorate.toml"), "");

        assertThat(run(new StringWriter(), "config", "check", "--dir", node)).isEqualTo(1);
        assertThat(err.toString()).startsWith("quorate: links.listen is not set, but n1");
    }

    @Test
    void unreachableLinksAddressIsRefused() {
        String[] arguments = {"init", "--dir", directory.resolve("cluster").toString(), "--node"};
        assertThat(
                        run(
                                new StringWriter(),
                                arguments[0],
                                arguments[1],
                                arguments[2],
                                arguments[3],
                                "0.0.0.0:7400,,",
                                arguments[3],
                                "10.0.0.2:7400,,"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("0.0.0.0:7400 is not reachable");
        assertThat(directory.resolve("cluster")).doesNotExist();
    }

    @Test
    void twoNodesWithOneAddressAreRefused() {
        assertThat(init(null, "--node", "127.0.0.1:1,,")).isEqualTo(1);
        assertThat(err.toString()).contains("two founders have the links address 127.0.0.1:1");
        assertThat(directory.resolve("cluster")).doesNotExist();
    }

    private int init(@Nullable Path authority, String... more) {
        List<String> arguments = new ArrayList<>(List.of("init", "--node", "127.0.0.1:1,,"));
        arguments.addAll(List.of("--dir", directory.resolve("cluster").toString()));
        if (authority != null) {
            arguments.addAll(List.of("--ca", authority.toString()));
        }
        arguments.addAll(List.of(more));
        return run(printed, arguments.toArray(new String[0]));
    }

    private int run(StringWriter out, String... arguments) {
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }
}
