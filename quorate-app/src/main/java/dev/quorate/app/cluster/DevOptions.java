package dev.quorate.app.cluster;

import dev.quorate.internal.metadata.ClusterSettings;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Options of `quorate dev`. Null stands for an option that was not given: the value of the
/// existing cluster applies, or else the default.
///
/// @param directory the cluster's directory
/// @param redisPort Redis port of node 1; the other nodes use the following ones; 0 for any free
///   ports
/// @param adminPort admin port of node 1; the other nodes use the following ones; 0 for any free
///   ports
/// @param settings further settings of every node, by key; for a new cluster only
public record DevOptions(
        Path directory,
        @Nullable Integer nodes,
        @Nullable Integer groups,
        @Nullable Integer redisPort,
        @Nullable Integer adminPort,
        @Nullable EngineKind engine,
        Map<String, String> settings) {
    /// Default number of nodes.
    public static final int NODES = 3;

    /// Default number of data groups.
    public static final int GROUPS = 16;

    /// Default Redis port of node 1.
    public static final int REDIS_PORT = 7001;

    /// Default admin port of node 1.
    public static final int ADMIN_PORT = 8081;

    private static final int NODES_MAX = 5;

    public DevOptions {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        if (nodes != null && (nodes < 1 || nodes > NODES_MAX)) {
            throw new CommandFailure(
                    "--nodes " + nodes + " is not between 1 and " + NODES_MAX + ".");
        }
        if (groups != null && (groups < 1 || groups > ClusterSettings.GROUPS_MAX)) {
            throw new CommandFailure(
                    "--groups "
                            + groups
                            + " is not between 1 and "
                            + ClusterSettings.GROUPS_MAX
                            + ".");
        }
    }

    /// The value, or a default for null.
    static <T> T or(@Nullable T value, T otherwise) {
        return value == null ? otherwise : value;
    }
}
