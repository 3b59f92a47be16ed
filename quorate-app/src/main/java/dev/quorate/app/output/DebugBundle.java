package dev.quorate.app.output;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminAccess;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.Diagnostics;
import dev.quorate.internal.admin.http.DiagnosticsDocument;
import dev.quorate.internal.admin.http.DiagnosticsDocument.RunningProcess;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.admin.http.SecurityDocument;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/// The files of `quorate debug bundle`: a directory for each node, and a page that describes them.
public final class DebugBundle {
    private static final String README =
            """
            Files for a bug report, made by `quorate debug bundle`.

            Each node has a directory:

              status.json, cluster-info.json, nodes.json, groups.json, vshards.json
                                 the cluster as this node sees it
              decisions.json     the last decisions on replicas, leaders and vShards, with causes
              plan.json          load, and moves that would even it out
              upgrade.json       versions that the nodes support
              certificates.json  validity of certificates; hashes of public keys
              backups.json       progress of the last backup or restore
              metrics.txt        metrics in the format of Prometheus
              slowlog.json       slow commands, without their arguments
              process.json       versions, machine, start
              settings.json      settings of the node with their origin
              files.txt          names and sizes of its files, with those of the journal
              threads.txt        stacks of its threads
              node.log           the end of its log

            Not included: private keys and certificates, join tokens, tokens of nodes and users,
            passwords, and the keys and values of the store. Long words in the log that could be
            such a secret are shortened.

            """;

    private static final String REDACTED = AdminAccess.REDACT + "=true";

    /// For each answer: a process that is stopped accepts connections, and never answers.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, String> files = new LinkedHashMap<>();
    private final Set<String> nodes = new LinkedHashSet<>();
    private final List<String> missing = new ArrayList<>();

    /// Where to ask a node.
    ///
    /// @param directory its directory on this machine; null if unknown
    public record Source(AdminEndpoint endpoint, @Nullable Path directory) {}

    private interface Reading {
        String text() throws IOException;
    }

    private DebugBundle() {}

    /// Reads from all nodes that answer, and the files of the others.
    ///
    /// @throws CommandFailure if nothing can be read
    public static DebugBundle collect(List<Source> sources) {
        DebugBundle bundle = new DebugBundle();
        Map<Long, AdminEndpoint> others = new LinkedHashMap<>();
        try (AdminClient client = new AdminClient(TIMEOUT)) {
            for (Source source : sources) {
                bundle.add(client, source, others);
            }
            others.forEach((id, endpoint) -> bundle.addOverLink(client, id, endpoint));
        }
        if (bundle.files.isEmpty()) {
            throw new CommandFailure(
                    "No node answers, and there are no files of one: "
                            + String.join("; ", bundle.missing));
        }
        return bundle;
    }

    /// The nodes that are included.
    public List<String> nodes() {
        return List.copyOf(nodes);
    }

    /// What could not be read, with the causes.
    public List<String> missing() {
        return missing;
    }

    private void addOverLink(AdminClient client, long id, AdminEndpoint endpoint) {
        if (nodes.contains("n" + id)) {
            return;
        }
        try {
            addRunning(client, endpoint, client.call(endpoint, AdminApi.NODES));
        } catch (IOException e) {
            missing.add("n%d does not answer: %s".formatted(id, e.getMessage()));
        }
    }

    /// @param others receives a way to each node of the cluster, by id
    private void add(AdminClient client, Source source, Map<Long, AdminEndpoint> others) {
        AdminEndpoint endpoint = source.endpoint();
        NodesDocument known;
        try {
            known = client.call(endpoint, AdminApi.NODES);
        } catch (IOException | IllegalArgumentException e) {
            missing.add(String.valueOf(e.getMessage()));
            addStopped(source);
            return;
        }
        known.nodes().forEach(node -> others.putIfAbsent(node.id(), endpoint.to(node.id())));
        addRunning(client, endpoint, known);
    }

    private void addRunning(AdminClient client, AdminEndpoint endpoint, NodesDocument known) {
        String name = "n" + known.seenBy();
        if (!nodes.add(name)) {
            return; // it was named twice
        }
        put(name, "nodes.json", () -> ReportJson.write(known));
        put(name, "status.json", () -> client.text(endpoint, AdminApi.STATUS.query(REDACTED)));
        put(
                name,
                "cluster-info.json",
                () -> client.text(endpoint, AdminApi.CLUSTER_INFO.query(REDACTED)));
        put(name, "groups.json", () -> client.text(endpoint, AdminApi.GROUPS));
        put(name, "vshards.json", () -> client.text(endpoint, AdminApi.VSHARDS));
        put(name, "decisions.json", () -> client.text(endpoint, AdminApi.DECISIONS));
        put(name, "plan.json", () -> client.text(endpoint, AdminApi.PLAN));
        put(name, "upgrade.json", () -> client.text(endpoint, AdminApi.UPGRADE));
        put(name, "backups.json", () -> client.text(endpoint, AdminApi.BACKUPS));
        put(name, "metrics.txt", () -> client.text(endpoint, AdminApi.METRICS));
        put(
                name,
                "certificates.json",
                () -> certificates(client.call(endpoint, AdminApi.SECURITY)));
        put(
                name,
                "slowlog.json",
                () -> ReportJson.write(client.call(endpoint, AdminApi.SLOW_LOG).withoutData()));
        try {
            add(name, client.call(endpoint, AdminApi.DIAGNOSTICS));
        } catch (IOException e) {
            missing.add(name + ": " + e.getMessage());
        }
    }

    private void put(String node, String file, Reading reading) {
        try {
            files.put(node + "/" + file, reading.text());
        } catch (IOException e) {
            missing.add(node + "/" + file + ": " + e.getMessage());
        }
    }

    /// Without the join tokens.
    private static String certificates(SecurityDocument all) {
        return ReportJson.write(
                new SecurityDocument(
                        all.nodeId(),
                        all.certificate(),
                        all.trust(),
                        all.revoked(),
                        List.of(),
                        all.trouble()));
    }

    /// Adds the files of a node that does not answer, if they are on this machine.
    private void addStopped(Source source) {
        Path directory = source.directory();
        if (directory != null && Files.isDirectory(directory)) {
            String name = directory.toAbsolutePath().normalize().getFileName() + "-not-running";
            nodes.add(name);
            add(name, Diagnostics.stopped(directory));
        }
    }

    private void add(String name, DiagnosticsDocument document) {
        RunningProcess process = document.process();
        if (process != null) {
            files.put(name + "/process.json", ReportJson.write(process));
            files.put(name + "/threads.txt", document.threads());
        }
        files.put(name + "/settings.json", ReportJson.write(document.settings()));
        StringBuilder listing = new StringBuilder();
        document.files()
                .forEach(file ->
                        listing.append(
                                "%14d  %-24s  %s%n"
                                        .formatted(file.bytes(), file.modified(), file.path())));
        listing.append("%14d  free%n".formatted(document.freeBytes()));
        files.put(name + "/files.txt", listing.toString());
        files.put(name + "/node.log", document.log());
    }

    /// Writes the archive, readable by its owner only.
    ///
    /// @param root directory in the archive that contains all files
    public void write(Path target, String root) throws IOException {
        StringBuilder readme = new StringBuilder(README);
        readme.append("Nodes: ").append(String.join(", ", nodes)).append('\n');
        missing.forEach(one -> readme.append("Missing: ").append(one).append('\n'));
        DurableFiles.create(target, Readers.OWNER).close();
        try (OutputStream out = Files.newOutputStream(target);
                ZipOutputStream zip = new ZipOutputStream(out, StandardCharsets.UTF_8)) {
            write(zip, root + "/README.txt", readme.toString());
            for (Map.Entry<String, String> file : files.entrySet()) {
                write(zip, root + "/" + file.getKey(), file.getValue());
            }
        }
    }

    private static void write(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
    }
}
