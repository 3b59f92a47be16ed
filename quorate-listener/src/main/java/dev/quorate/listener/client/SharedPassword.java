package dev.quorate.listener.client;

import dev.quorate.listener.request.AccessRules;
import dev.quorate.metadata.ClusterSettings;
import dev.quorate.metadata.ObserverRights;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes the hash of a node's `redis.password-file` in group 0, where nodes without that
/// setting find it. Otherwise one forgotten setting would open the whole cluster. Thread-safe.
///
/// The value lists the nodes with such a file, as in `n1,n3 HASH`. It is removed only when the last
/// of them starts without one, so that no node is open meanwhile. The file of an observer applies
/// only to that node.
public final class SharedPassword {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPassword.class);
    private static final String SETTING = ClusterSettings.REDIS_PASSWORD;
    private static final long RETRY_NANOS = 1_000_000_000;

    private final Quorate node;
    private final SharedSettings settings;
    private final String self;
    private final String hash;
    private final ReentrantLock writing = new ReentrantLock();
    private boolean hasWritten;

    private SharedPassword(Quorate node, Bytes password) {
        this.node = node;
        settings = node.settings();
        self = node.view().self().toString();
        hash = password.isEmpty() ? "" : hashOf(password);
    }

    private static String hashOf(Bytes password) {
        return AccessRules.NOTHING.withPassword(password).passwords().getFirst();
    }

    /// Compares a node's password with the published one, in words that reveal neither; empty if
    /// one is missing, or if `ACL SETUSER` has replaced both.
    public static Optional<String> standingOf(Bytes password, SharedSettings settings) {
        String shared = hashIn(settings);
        return password.isEmpty()
                        || shared.isEmpty()
                        || !settings.get(UserStore.PREFIX + Users.DEFAULT).isEmpty()
                ? Optional.empty()
                : Optional.of(shared.equals(hashOf(password)) ? "the one read last" : "another");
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
        return hashIn(settings.get(SETTING));
    }

    private static String hashIn(String value) {
        return value.substring(value.indexOf(' ') + 1);
    }

    private static List<String> holdersIn(String value) {
        int end = value.indexOf(' ');
        return end < 0 ? List.of() : List.of(value.substring(0, end).split(",", -1));
    }

    /// The value after a node's start. Pure. Only a node with a password drops former members, so
    /// replacing all nodes does not open the cluster.
    ///
    /// @param hash of the node's password; empty for none
    static String next(String value, String self, String hash, List<String> members) {
        Set<String> holders = new TreeSet<>(holdersIn(value));
        if (!hash.isEmpty()) {
            holders.retainAll(members);
            holders.add(self);
            return String.join(",", holders) + " " + hash;
        }
        if (!holders.remove(self)) {
            return value;
        }
        return holders.isEmpty() ? "" : String.join(",", holders) + " " + hashIn(value);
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
        if (ObserverRights.isObserver(node.metadata().view(), node.view().self())) {
            return true;
        }
        writing.lock();
        try {
            String value = settings.get(SETTING);
            if (hasWritten && holdersIn(value).contains(self) != hash.isEmpty()) {
                return true;
            }
            List<String> members =
                    node.view().nodes().stream().map(one -> one.id().toString()).toList();
            String next = next(value, self, hash, members);
            hasWritten =
                    (hash.isEmpty() && next.equals(value))
                            || settings.replace(SETTING, value, next);
            return hasWritten;
        } catch (RejectedException | UnknownException failure) {
            LOG.debug("Password of the default user not published yet: {}", failure.getMessage());
            return false;
        } finally {
            writing.unlock();
        }
    }
}
