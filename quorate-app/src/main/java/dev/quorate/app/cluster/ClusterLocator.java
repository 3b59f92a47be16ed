package dev.quorate.app.cluster;

import dev.quorate.internal.admin.http.AdminTlsFiles;
import dev.quorate.internal.admin.http.TlsFilesRefused;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The admin interfaces of a cluster, from `--dir`, `--admin` or `QUORATE_ADMIN`, or by default
/// from the `dev` cluster in the current directory.
///
/// @param nodes nodes to try, in this order
public record ClusterLocator(List<Node> nodes) {
    /// Default directory of `quorate dev`.
    public static final Path DEFAULT_DIRECTORY = Path.of(".quorate", "dev");

    /// One node.
    ///
    /// @param admin `http://host:port` of its admin interface
    /// @param directory the node's directory; null if unknown
    /// @param certificate the file of the certificate that `admin` must present; null to verify it
    ///   by its CA
    public record Node(String admin, @Nullable Path directory, @Nullable Path certificate) {
        Node(String admin, @Nullable Path directory) {
            this(admin, directory, null);
        }
    }

    public ClusterLocator {
        nodes = List.copyOf(nodes);
    }

    /// The admin interfaces, in the order of the nodes.
    public List<String> admins() {
        return nodes.stream().map(Node::admin).toList();
    }

    /// Finds a cluster.
    ///
    /// @param directory directory of a `dev` cluster or of a node
    /// @param admin one or more admin addresses, separated by commas, with or without `http://`
    public static ClusterLocator find(
            @Nullable Path directory, @Nullable String admin, Map<String, String> environment) {
        if (directory != null) {
            return inDirectory(directory);
        }
        String urls = admin == null ? environment.get("QUORATE_ADMIN") : admin;
        if (urls != null && !urls.isBlank()) {
            return new ClusterLocator(
                    Arrays.stream(urls.split(","))
                            .filter(url -> !url.isBlank())
                            .map(url -> new Node(url(url), null))
                            .toList());
        }
        if (!Files.isDirectory(DEFAULT_DIRECTORY)) {
            throw new CommandFailure(
                    "No cluster found: there is no "
                            + DEFAULT_DIRECTORY
                            + " here. Start one with `quorate dev`, or give one with --dir, --admin"
                            + " or QUORATE_ADMIN.");
        }
        return inDirectory(DEFAULT_DIRECTORY);
    }

    /// The node in a directory, without the other nodes of its cluster.
    ///
    /// @return null if the directory does not contain a node
    public static @Nullable Node node(Path directory) {
        Node recorded = recorded(directory);
        if (!Files.exists(directory.resolve(QuorateConfig.FILE))) {
            return recorded; // an embedded node may have all its settings in its program
        }
        boolean isEmbedded = !Files.exists(directory.resolve("node.lock"));
        if (recorded != null && (isEmbedded || PidFile.process(directory).isPresent())) {
            return recorded;
        }
        Node configured = configured(directory);
        if (configured == null && recorded == null) {
            throw new CommandFailure(
                    "The node in "
                            + directory
                            + " has no admin interface: set admin.listen or admin.tls.");
        }
        return configured == null ? recorded : configured;
    }

    /// Records the admin address of the node that this process starts. Its settings may come from
    /// variables that commands do not have. The lines have the address, the file of the
    /// certificate, and a copy of that: the node presents it even after the file is replaced.
    public static void recordOwn(Path directory) throws IOException {
        Node own;
        try {
            own = configured(directory);
        } catch (CommandFailure _) {
            return; // the start reports invalid settings
        }
        if (own == null) {
            Files.deleteIfExists(new NodeDirectory(directory).adminAddress());
        } else {
            Path file = own.certificate();
            String certificate =
                    file == null ? "" : directory.relativize(file) + "\n" + copyOf(file);
            DurableFiles.replace(
                    new NodeDirectory(directory).adminAddress(),
                    Bytes.utf8(own.admin() + "\n" + certificate),
                    Readers.ALL);
        }
    }

    private static String copyOf(Path certificate) {
        try {
            return AdminTlsFiles.firstCertificate(certificate);
        } catch (TlsFilesRefused _) {
            return ""; // the start reports that
        }
    }

    private static @Nullable Node recorded(Path directory) {
        try {
            List<String> lines = Files.readAllLines(new NodeDirectory(directory).adminAddress());
            return lines.isEmpty()
                    ? null
                    : new Node(
                            url(lines.getFirst()),
                            directory,
                            switch (lines.size()) {
                                case 1 -> null;
                                case 2 -> directory.resolve(lines.get(1));
                                default -> new NodeDirectory(directory).adminAddress();
                            });
        } catch (IOException _) {
            return null;
        }
    }

    private static @Nullable Node configured(Path directory) {
        try {
            QuorateConfig.Doors doors = QuorateConfig.load(directory).doors();
            if (!doors.admin().isEmpty()) {
                return new Node(url(doors.admin()), directory);
            }
            QuorateConfig.AdminTls tls = doors.adminTls();
            if (tls.listen().isEmpty()) {
                return null;
            }
            String address = tls.listen().replaceFirst("^(0\\.0\\.0\\.0|\\[::]):", "127.0.0.1:");
            return new Node(
                    url("https://" + address), directory, directory.resolve(tls.certificate()));
        } catch (ConfigRefused e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private static String url(String text) {
        String address = text.strip().replaceFirst("/+$", "");
        String url = address.contains("://") ? address : "http://" + address;
        try {
            URI parsed = new URI(url);
            if (parsed.getHost() != null && parsed.getPort() > 0) {
                return url;
            }
        } catch (URISyntaxException e) {
            // reported below
        }
        throw new CommandFailure(
                "\"" + text + "\" is not an admin address: use host:port or http://host:port.");
    }

    private static ClusterLocator inDirectory(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        DevLayout layout = DevLayout.read(absolute);
        if (layout != null) {
            return new ClusterLocator(nodes(absolute, layout));
        }
        // for a node of a dev cluster, the other nodes can answer, too; it is tried first
        Path parent = absolute.getParent();
        DevLayout around = parent == null ? null : DevLayout.read(parent);
        if (parent != null && around != null) {
            List<Node> nodes = new ArrayList<>(nodes(parent, around));
            Node own =
                    nodes.stream()
                            .filter(node -> absolute.equals(node.directory()))
                            .findFirst()
                            .orElse(null);
            if (own != null) {
                nodes.remove(own);
                nodes.addFirst(own);
                return new ClusterLocator(nodes);
            }
        }
        Node alone = node(absolute);
        if (alone == null) {
            throw new CommandFailure(
                    "No cluster found in "
                            + directory
                            + ": it contains neither dev.json nor "
                            + QuorateConfig.FILE
                            + ". For a node that gets its settings otherwise, give --admin, and its"
                            + " admin.token in QUORATE_ADMIN_TOKEN.");
        }
        return new ClusterLocator(List.of(alone));
    }

    private static List<Node> nodes(Path home, DevLayout layout) {
        return layout.nodes().stream()
                .map(node -> new Node(node.admin(), home.resolve(node.dir())))
                .toList();
    }
}
