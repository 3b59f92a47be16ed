package dev.quorate.listener.client;

import dev.quorate.listener.request.AccessRules;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.types.Bytes;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes the hash of a node's `redis.password-file` in group 0, where nodes without that
/// setting find it. Otherwise one forgotten setting would open the whole cluster. Thread-safe.
///
/// The value names its writer, who removes it after a start without the file. Any node that still
/// has the file then writes it again.
public final class SharedPassword {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPassword.class);
    private static final String SETTING = "cluster.redis-password";
    private static final long RETRY_NANOS = 1_000_000_000;

    private final Quorate node;
    private final SharedSettings settings;
    private final String writer;
    private final String hash;
    private final ReentrantLock writing = new ReentrantLock();
    private boolean hasWritten;

    private SharedPassword(Quorate node, Bytes password) {
        this.node = node;
        settings = node.settings();
        writer = node.view().self() + " ";
        hash =
                password.isEmpty()
                        ? ""
                        : AccessRules.NOTHING.withPassword(password).passwords().getFirst();
    }

    /// Keeps the setting current in the background, until the node ends.
    ///
    /// @param password empty for none
    public static void publish(Quorate node, Bytes password) {
        SharedPassword shared = new SharedPassword(node, password);
        var _ = shared.settings.listen(SETTING, (_, _) -> shared.updateLater());
        shared.updateLater();
    }

    /// The published hash; empty for none.
    static String hashIn(SharedSettings settings) {
        String value = settings.get(SETTING);
        return value.substring(value.indexOf(' ') + 1);
    }

    private void updateLater() {
        Thread.ofVirtual()
                .name("quorate-password")
                .start(() -> {
                    while (!node.ended().isDone() && !update()) {
                        LockSupport.parkNanos(RETRY_NANOS);
                    }
                });
    }

    private boolean update() {
        writing.lock();
        try {
            String value = settings.get(SETTING);
            if (hash.isEmpty()) {
                return !value.startsWith(writer) || settings.replace(SETTING, value, "");
            }
            if (!hasWritten || value.isEmpty()) {
                settings.set(SETTING, writer + hash);
                hasWritten = true;
            }
            return true;
        } catch (RejectedException | UnknownException failure) {
            LOG.debug("Password of the default user not published yet: {}", failure.getMessage());
            return false;
        } finally {
            writing.unlock();
        }
    }
}
