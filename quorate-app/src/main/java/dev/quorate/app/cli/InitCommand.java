package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.EngineKind;
import dev.quorate.app.cluster.TextInput;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.node.Founders;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate init`: prepares the directories of a new cluster's first nodes.
@Command(
        name = "init",
        description = {
            "Prepares a new cluster: a CA, and for each node a directory with"
                    + " its key, certificate, configuration and founding ticket.",
            "Copy each directory to its machine and start it there; keep ca.key" + " secret.",
        })
public final class InitCommand implements Callable<Integer> {
    private static final int ADDRESSES = 3;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "Directory in which ca/ and node-1/, node-2/, ... are created.")
    private Path directory = Path.of("");

    @Option(
            names = "--node",
            required = true,
            paramLabel = "LINKS,REDIS,ADMIN",
            description =
                    "Addresses (host:port) of one node; once for each of 1, 2, 3 or 5 nodes. With"
                            + " admin.tls, ADMIN is optional.")
    private List<String> nodes = List.of();

    @Option(
            names = "--request",
            paramLabel = "FILE",
            description = {
                "Output of `quorate cert request` from a node's machine; once for each --node, in"
                    + " the same order, so that no key leaves its machine. Without it, the keys are"
                    + " created here and must be copied with their directories.",
            })
    private List<Path> requests = List.of();

    @Option(
            names = "--ca",
            paramLabel = "CA_DIR",
            description =
                    "Your own CA: a directory with ca.key (PKCS#8, P-256) and"
                            + " ca.pem, a root or an intermediate. Without it, one is created in"
                            + " DIR/ca.")
    private @Nullable Path authority;

    @Option(
            names = "--groups",
            defaultValue = "16",
            paramLabel = "G",
            description = "Number of groups (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description =
                    "Replicas of each group (default: 3)."
                            + " With more replicas than nodes, the groups grow when nodes join.")
    private int replicationFactor = ReplicationFactor.FAULT_TOLERANT;

    @Option(
            names = "--engine",
            defaultValue = "rocksdb",
            description = "rocksdb or memory (default: ${DEFAULT-VALUE}).")
    private EngineKind engine = EngineKind.ROCKSDB;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Further setting for each node's quorate.toml; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table (default) or json.")
    private AdminOptions.Format format = AdminOptions.Format.TABLE;

    @Override
    public Integer call() throws IOException {
        Map<String, String> all = new LinkedHashMap<>(settings);
        all.put("engine.kind", engine.toString());
        Path root = directory.toAbsolutePath().normalize();
        if (!requests.isEmpty() && requests.size() != nodes.size()) {
            throw new CommandFailure(
                    ("There are %d --request options for %d --node options: use one for each node,"
                                    + " or none.")
                            .formatted(requests.size(), nodes.size()));
        }
        List<Founders.Founder> founders = new ArrayList<>();
        for (String node : nodes) {
            String[] addresses = node.split(",", -1);
            boolean isTlsAlone = addresses.length == ADDRESSES - 1 && all.containsKey("admin.tls");
            if (addresses.length != ADDRESSES && !isTlsAlone) {
                throw new CommandFailure(
                        "--node "
                                + node
                                + " is invalid: it must be three addresses, LINKS,REDIS,ADMIN; with"
                                + " --set admin.tls the third is optional.");
            }
            founders.add(
                    new Founders.Founder(
                            root.resolve("node-" + (founders.size() + 1)),
                            addresses[0],
                            addresses[1],
                            isTlsAlone ? "" : addresses[2],
                            all,
                            requests.isEmpty()
                                    ? ""
                                    : TextInput.read(requests.get(founders.size()))));
        }
        Path ca = authority == null ? root.resolve("ca") : authority;
        if (authority != null && !Files.exists(ca.resolve("ca.key"))) {
            throw new CommandFailure("No cluster was created: missing " + ca.resolve("ca.key"));
        }
        try {
            ClusterId cluster =
                    Founders.prepare(new Founders.Plan(founders, groups, replicationFactor, ca));
            explain(cluster, founders);
            return 0;
        } catch (IllegalArgumentException | ConfigRefused | StartRefused e) {
            throw new CommandFailure("No cluster was created: " + e.getMessage() + ".", e);
        } catch (FileSystemException explainedByMain) {
            throw explainedByMain;
        } catch (IOException e) {
            String remedy =
                    authority == null && Files.exists(ca.resolve("ca.key"))
                            ? " An earlier cluster has left that CA and may still need it: choose"
                                    + " another --dir."
                            : "";
            throw new CommandFailure("No cluster was created: " + e.getMessage() + "." + remedy, e);
        }
    }

    /// The prepared cluster in JSON.
    ///
    /// @param directories of the nodes
    private record Prepared(String clusterId, List<String> directories) {}

    private void explain(ClusterId cluster, List<Founders.Founder> founders) {
        PrintWriter out = spec.commandLine().getOut();
        if (format == AdminOptions.Format.JSON) {
            List<String> directories =
                    founders.stream().map(founder -> founder.directory().toString()).toList();
            out.println(ReportJson.write(new Prepared(cluster.toString(), directories)));
            return;
        }
        out.println("Prepared cluster " + cluster + ".");
        out.println(
                requests.isEmpty()
                        ? "Copy each directory to its node's machine, and run there:"
                        : "Copy each directory over the existing one on its node's machine, and run"
                                + " there:");
        for (Founders.Founder founder : founders) {
            out.println(
                    "  quorate start --dir "
                            + PrintableText.shellWord(founder.directory().toString()));
        }
        if (founders.size() < ReplicationFactor.FAULT_TOLERANT) {
            out.println(
                    "Warning: no node may fail until there are three, with a replica of each"
                            + " group.");
        }
        out.flush();
    }
}
