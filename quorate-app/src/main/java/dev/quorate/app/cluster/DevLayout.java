package dev.quorate.app.cluster;

import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Composition of a `dev` cluster; kept in its directory as `dev.json`, so that a restart uses the
/// same ports and `status` finds them.
///
/// @param nodes by id
public record DevLayout(String clusterId, int groups, EngineKind engine, List<Node> nodes) {
    static final String NAME = "dev.json";

    /// One node.
    ///
    /// @param dir its directory, relative to the cluster's
    /// @param plainPort port for Redis clients without cluster support; 0 in clusters of earlier
    ///   versions, which have none
    /// @param replicaPort port for reads from replicas; 0 for none
    public record Node(
            long id,
            String dir,
            int redisPort,
            int adminPort,
            int linksPort,
            int plainPort,
            int replicaPort) {
        /// `host:port` of its Redis protocol server.
        public String redis() {
            return "127.0.0.1:" + redisPort;
        }

        /// `host:port` for Redis clients without cluster support; empty for none.
        public String plain() {
            return plainPort == 0 ? "" : "127.0.0.1:" + plainPort;
        }

        /// `http://host:port` of its admin interface.
        public String admin() {
            return "http://127.0.0.1:" + adminPort;
        }
    }

    public DevLayout {
        nodes = List.copyOf(nodes);
    }

    /// The layout of the cluster in `directory`, or null if there is none.
    public static @Nullable DevLayout read(Path directory) {
        try {
            return ReportJson.read(Files.readString(directory.resolve(NAME)), DevLayout.class);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw new CommandFailure(
                    "The file "
                            + directory.resolve(NAME)
                            + " cannot be read: "
                            + e.getMessage()
                            + ". Use --fresh to start over.",
                    e);
        }
    }

    /// Saves this layout. Done last when a cluster is created: a directory with `dev.json` is
    /// complete.
    public void write(Path directory) throws IOException {
        DurableFiles.replace(
                directory.resolve(NAME), Bytes.utf8(ReportJson.write(this)), Readers.ALL);
    }

    /// Checks that the given options agree with the existing cluster.
    public void mustMatch(DevOptions options) {
        Node first = nodes.getFirst();
        same("--nodes", options.nodes(), nodes.size(), options);
        same("--groups", options.groups(), groups, options);
        same("--engine", options.engine(), engine, options);
        same("--redis-port", anyAsNull(options.redisPort()), first.redisPort(), options);
        same("--admin-port", anyAsNull(options.adminPort()), first.adminPort(), options);
    }

    private static @Nullable Integer anyAsNull(@Nullable Integer port) {
        return port != null && port == 0 ? null : port;
    }

    private static void same(
            String option, @Nullable Object asked, Object existing, DevOptions options) {
        if (asked != null && !Objects.equals(asked, existing)) {
            throw new CommandFailure(
                    "The cluster in "
                            + options.directory()
                            + " has "
                            + option
                            + " "
                            + existing
                            + ", not "
                            + asked
                            + ". Leave the option out, choose another --dir, or add --fresh to"
                            + " delete that cluster and create a new one.");
        }
    }
}
