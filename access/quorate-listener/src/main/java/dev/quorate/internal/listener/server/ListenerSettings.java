package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.SettingStore;
import dev.quorate.internal.listener.client.SharedPassword;
import dev.quorate.internal.listener.client.TlsFiles;
import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.PasswordFile;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Translates the settings `redis.*` of a node.
public final class ListenerSettings {
    private ListenerSettings() {}

    /// The options of a node's listeners, with the users of its cluster. Also publishes its
    /// [SharedPassword].
    ///
    /// @throws IOException if the password or a file for TLS cannot be used
    public static ListenerOptions options(Quorate quorate) throws IOException {
        QuorateConfig config = quorate.config();
        requireGuards(config);
        UserStore.Unconfirmed unconfirmed =
                config.text(SettingKey.REDIS_UNCONFIRMED_USERS).equals("last-known")
                        ? UserStore.Unconfirmed.LAST_KNOWN
                        : UserStore.Unconfirmed.REFUSE;
        Bytes password = PasswordFile.read(config);
        SharedPassword shared =
                new SharedPassword(
                        quorate.internal(),
                        quorate.group(GroupId.METADATA),
                        quorate.metadata()::view,
                        password);
        ListenerOptions options =
                ListenerOptions.of(
                                listeners(config.doors()).toArray(ListenerOptions.Listener[]::new))
                        .withUsers(
                                UserStore.of(quorate.settings(), unconfirmed, shared::isPublished))
                        .withSettings(SettingStore.of(quorate.settings()))
                        .withSentinelName(config.text(SettingKey.REDIS_SENTINEL_NAME))
                        .withReads(config.doors().reads())
                        .withReadOnly(config.doors().readOnly())
                        .withOrder(
                                CommandOrder.valueOf(
                                        config.text(SettingKey.REDIS_ORDER)
                                                .toUpperCase(Locale.ROOT)))
                        .withPassword(password)
                        .withAnnounced(AnnouncedAddress.redis(config.doors()))
                        .withConnectionsMax(config.doors().redisClientsMax())
                        .withSlowLog(
                                config.doors().slowLog().threshold(),
                                config.doors().slowLog().length());
        if (config.text(SettingKey.REDIS_PROTECTED_MODE).equals("false")) {
            options = options.withoutProtectedMode();
        }
        TlsFiles tls = tls(config);
        shared.follow(quorate);
        return tls == null ? options : options.withTls(tls);
    }

    /// Checks that the configured TLS is in force.
    ///
    /// @throws ConfigRefused if a listener would run without it
    public static void requireGuards(QuorateConfig config) {
        QuorateConfig.RedisTls files = config.doors().redisTls();
        if (listeners(config.doors()).isEmpty()) {
            return;
        }
        if (files.certificate().isEmpty() != files.key().isEmpty()) {
            throw new ConfigRefused(
                    "Set both redis.tls-cert and redis.tls-key, or none of them for plain TCP.");
        }
        if (files.certificate().isEmpty() && !files.clientAuthority().isEmpty()) {
            throw new ConfigRefused(
                    "redis.tls-client-ca protects nothing without redis.tls-cert: clients would"
                            + " connect without TLS. Set both, or neither.");
        }
    }

    /// The addresses to listen on; may be empty.
    public static List<ListenerOptions.Listener> listeners(QuorateConfig.Doors doors) {
        List<ListenerOptions.Listener> listeners = new ArrayList<>();
        add(ListenerRole.CLUSTER, doors.redis(), listeners);
        add(ListenerRole.PLAIN, doors.redisPlain(), listeners);
        add(ListenerRole.REPLICA, doors.redisReplica(), listeners);
        return listeners;
    }

    private static void add(
            ListenerRole role, String address, List<ListenerOptions.Listener> listeners) {
        if (!address.isEmpty()) {
            int colon = address.lastIndexOf(':');
            String host = address.substring(0, colon).replace("[", "").replace("]", "");
            InetSocketAddress bind =
                    new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
            listeners.add(new ListenerOptions.Listener(role, bind.getHostString(), bind.getPort()));
        }
    }

    private static @Nullable TlsFiles tls(QuorateConfig config) throws IOException {
        QuorateConfig.RedisTls files = config.doors().redisTls();

        if (files.certificate().isEmpty()) {
            return null;
        }
        return TlsFiles.load(
                config.directory().resolve(files.certificate()),
                config.directory().resolve(files.key()),
                files.clientAuthority().isEmpty()
                        ? null
                        : config.directory().resolve(files.clientAuthority()));
    }
}
