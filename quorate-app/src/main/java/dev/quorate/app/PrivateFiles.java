package dev.quorate.app;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps other users of the machine from a node's data and secrets. Rights of the group stay: an
/// operator or a container platform has given them on purpose.
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> OTHERS =
            Set.of(
                    PosixFilePermission.OTHERS_READ,
                    PosixFilePermission.OTHERS_WRITE,
                    PosixFilePermission.OTHERS_EXECUTE);

    private PrivateFiles() {}

    /// Removes the rights of other users from the node's directory and the secrets in it. Files
    /// elsewhere may be shared with other programs, and are not changed.
    ///
    /// @throws CommandFailure if a secret stays readable at the node's first start. Later that is a
    ///   warning, because a restart must not stop a node that has run
    static void protect(QuorateConfig config) throws IOException {
        NodeDirectory node = new NodeDirectory(config.directory());
        if (node.isBlank() || !DurableFiles.isPosix(node.root())) {
            return;
        }
        Path home = node.root().toRealPath();
        String password = config.text(SettingKey.REDIS_PASSWORD_FILE);
        for (String name :
                List.of(
                        "admin.token",
                        password,
                        config.text(SettingKey.TRACING_HEADERS_FILE),
                        config.doors().redisTls().key(),
                        config.doors().adminTls().key())) {
            if (Files.isRegularFile(home.resolve(name))) {
                Path secret = home.resolve(name).toRealPath();
                if (secret.startsWith(home)) {
                    restrict(secret);
                }
                String problem = problem(secret);
                if (problem != null) {
                    boolean isFirstStart =
                            !Files.exists(node.catalog()) || !Files.exists(node.journal());
                    // released configurations have such a password file, also for new nodes
                    if (isFirstStart && !name.equals(password)) {
                        throw new CommandFailure(problem + ".");
                    }
                    LOG.warn("{}", problem);
                }
            }
        }
        restrict(home);
    }

    /// Prints a warning if other users may read a secret that was given to a command.
    public static void warnIfShared(@Nullable Path secret, PrintWriter err) throws IOException {
        String problem = secret == null ? null : problem(secret);
        if (problem != null) {
            err.println("Warning: " + problem + ".");
            err.flush();
        }
    }

    private static @Nullable String problem(Path secret) throws IOException {
        boolean isShared =
                Files.isRegularFile(secret)
                        && DurableFiles.permissionsOf(secret)
                                .contains(PosixFilePermission.OTHERS_READ);
        return isShared
                ? secret + " may be read by others: replace it, or run chmod 600 on the file"
                : null;
    }

    private static void restrict(Path path) {
        try {
            Set<PosixFilePermission> rights = new HashSet<>(DurableFiles.permissionsOf(path));
            if (rights.removeAll(OTHERS)) {
                DurableFiles.setPermissions(path, rights);
                LOG.warn("Removed the rights of other users from {}: it holds secrets", path);
            }
        } catch (IOException notOwner) {
            LOG.warn(
                    "Other users keep their rights to {}: run chmod o= on it ({})",
                    path,
                    notOwner.toString());
        }
    }
}
