package dev.quorate.internal.listener.client;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.node.coordination.SharedSettings;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Where the users of the Redis listeners are kept, and the rules of each as text. Thread-safe.
public interface UserStore {
    /// Prefix of the cluster settings that hold the rules of users.
    String PREFIX = ClusterSettings.REDIS_USER;

    /// The cluster setting that changes when a restore has replaced users.
    String RESTORED = ClusterSettings.USERS_RESTORED;

    /// Rules by name. Changes are seen in later calls.
    Map<String, String> users();

    /// Sets the rules of a user. Blocks until [#users] has them.
    ///
    /// @param rules empty to delete the user
    /// @throws RuntimeException if that is not possible now
    void save(String name, String rules);

    /// Sets the rules of a user if they are still those that the change is based on. Blocks until
    /// [#users] has the new rules.
    ///
    /// A store with several writers must override this, so that none of their changes is lost.
    ///
    /// @param before empty if there was no such user
    /// @param after empty to delete the user
    /// @return false if the user has other rules now, which [#users] has then
    /// @throws RuntimeException if that is not possible now
    default boolean replace(String name, String before, String after) {
        boolean isCurrent = users().getOrDefault(name, "").equals(before);
        if (isCurrent) {
            save(name, after);
        }
        return isCurrent;
    }

    /// Like [#replace(String, String, String)], for rules that are based on this
    /// [#sharedPasswordHash]. A publication that comes first would not find them, so it makes the
    /// change fail.
    default boolean replace(String name, String before, String after, String sharedHash) {
        return sharedPasswordHash().equals(sharedHash) && replace(name, before, after);
    }

    /// Calls a listener after each change.
    void listen(Runnable listener);

    /// Completes with true once [#users] has every change that was made before the call, and with
    /// false if that cannot be confirmed now. Does not block.
    default CompletableFuture<Boolean> confirm() {
        return CompletableFuture.completedFuture(true);
    }

    /// The missing voters, if they have made [#confirm] fail; otherwise empty.
    default String lostQuorum() {
        return "";
    }

    /// Whether [#users] was confirmed recently enough for clients that have logged in before.
    default boolean isRecent() {
        return true;
    }

    /// A text that changes when a restore has replaced users.
    default String restored() {
        return "";
    }

    /// Whether the cluster is older than the commands `Q.*`. Its user `default` is then an existing
    /// user, who does not get them without a rule (rule C5).
    default boolean predatesClientCommands() {
        return false;
    }

    /// The hash of the password that some node has for the user `default`; empty for none.
    default String sharedPasswordHash() {
        return "";
    }

    /// Whether the other nodes have had this node's password since its start. Until then, `nopass`
    /// in the stored rules of `default` does not apply on this node.
    default boolean isPasswordPublished() {
        return true;
    }

    /// What happens while group 0 cannot confirm the users.
    enum Unconfirmed {
        /// Clients are refused.
        REFUSE,
        /// The last known users apply, if they were confirmed once since the node started.
        LAST_KNOWN
    }

    /// Users of the whole cluster.
    static UserStore of(SharedSettings settings) {
        return of(settings, Unconfirmed.REFUSE);
    }

    /// The users of the cluster, with another policy.
    static UserStore of(SharedSettings settings, Unconfirmed policy) {
        return of(settings, policy, () -> true);
    }

    /// The users of the cluster, for a node that publishes its password.
    ///
    /// @param isPublished see [#isPasswordPublished]
    static UserStore of(SharedSettings settings, Unconfirmed policy, BooleanSupplier isPublished) {
        return new ClusterUsers(settings, policy, isPublished);
    }

    /// Users of one server, which are forgotten when the process ends.
    static UserStore inMemory() {
        return new UserStore() {
            private final SortedMap<String, String> users =
                    Collections.synchronizedSortedMap(new TreeMap<>());
            private volatile Runnable changed = () -> {};

            @Override
            public Map<String, String> users() {
                synchronized (users) {
                    return new TreeMap<>(users);
                }
            }

            private void put(String name, String rules) {
                if (rules.isEmpty()) {
                    users.remove(name);
                } else {
                    users.put(name, rules);
                }
            }

            @Override
            public void save(String name, String rules) {
                put(name, rules);
                changed.run();
            }

            @Override
            public boolean replace(String name, String before, String after) {
                synchronized (users) {
                    if (!users.getOrDefault(name, "").equals(before)) {
                        return false;
                    }
                    put(name, after);
                }
                changed.run();
                return true;
            }

            @Override
            public void listen(Runnable listener) {
                changed = listener;
            }
        };
    }
}
