package dev.quorate.app;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.files.FileErrors;
import dev.quorate.internal.admin.http.TlsFilesRefused;
import dev.quorate.internal.metadata.MetadataApplyStopped;
import dev.quorate.internal.rows.engine.EngineFailure;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.recovery.RecoveryRefused;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Explains failures of commands that are caused by input or files.
public final class ErrorMessages {
    private ErrorMessages() {}

    /// The explanation; null for a failure that is a bug of the program.
    static @Nullable String sentence(Throwable failure) {
        String cause = cause(failure);
        return cause == null ? null : cause + ownerRemedy(failure);
    }

    /// One start as root leaves files that the node's own user cannot change.
    private static String ownerRemedy(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof AccessDeniedException denied) {
                return FileErrors.ownerRemedy(Path.of(denied.getFile()));
            }
        }
        return "";
    }

    private static @Nullable String cause(Throwable failure) {
        return switch (failure) {
            case CommandFailure refused -> refused.getMessage();
            case ConfigRefused refused -> refused.getMessage() + ".";
            case StartRefused refused -> refused.getMessage() + ".";
            case RecoveryRefused refused -> refused.getMessage() + ".";
            case TlsFilesRefused refused -> refused.getMessage() + ".";
            case EngineFailure failed -> failed.getMessage() + ".";
            case MetadataApplyStopped stopped -> stopped.getMessage() + ".";
            default -> FileErrors.sentence(failure);
        };
    }

    /// Checks that a directory contains a node.
    ///
    /// @throws IOException if this user may not read it
    public static void requireNode(Path directory) throws IOException {
        try {
            var _ = directory.resolve(QuorateConfig.FILE).toRealPath();
        } catch (NoSuchFileException e) {
            throw new CommandFailure(
                    directory
                            + " is not the directory of a node: it contains no "
                            + QuorateConfig.FILE
                            + ". `quorate init`, `quorate join` and `quorate dev` create such"
                            + " directories.",
                    e);
        }
    }
}
