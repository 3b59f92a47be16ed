package dev.quorate.internal.node.config;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.ClusterId;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings `cluster.*`, with which identical nodes form a cluster.
///
/// @param name empty if the node's directory is prepared in another way
/// @param founders `host:port` of the founders' links
/// @param cluster the only cluster that the node may belong to; null for any
/// @param groups number of data groups of a new cluster
/// @param replaceAfter silence after which a member's name is given to an empty node
/// @param isObserver whether the node never votes and never gets the CA's key
public record FormationSettings(
        String name,
        Path secretFile,
        List<String> founders,
        @Nullable ClusterId cluster,
        int groups,
        Duration replaceAfter,
        boolean isObserver) {
    /// The port of a founder that is listed without one.
    public static final int PORT = 7400;

    private static final List<SettingKey> REQUIRED =
            List.of(
                    SettingKey.CLUSTER_NAME,
                    SettingKey.CLUSTER_SECRET_FILE,
                    SettingKey.CLUSTER_FOUNDERS);

    public FormationSettings {
        founders = List.copyOf(founders);
    }

    /// Whether the node has a name, a secret and founders.
    public boolean isSet() {
        return !founders.isEmpty();
    }

    /// The labels with which the node joins.
    public Map<String, String> labels() {
        return isObserver ? Map.of(NodeInfo.VOTER, NodeInfo.NO) : Map.of();
    }

    public static FormationSettings of(QuorateConfig config) {
        String id = config.text(SettingKey.CLUSTER_ID);
        return new FormationSettings(
                config.text(SettingKey.CLUSTER_NAME),
                config.directory().resolve(config.text(SettingKey.CLUSTER_SECRET_FILE)),
                SettingType.hosts(config.text(SettingKey.CLUSTER_FOUNDERS)),
                id.isEmpty() ? null : ClusterId.parse(id),
                Integer.parseInt(config.text(SettingKey.CLUSTER_GROUPS)),
                SettingType.duration(config.text(SettingKey.CLUSTER_REPLACE_AFTER)),
                config.text(SettingKey.CLUSTER_ROLE).equals("observer"));
    }

    /// Checks the settings `cluster.*`, and derives the links addresses that are not set.
    public static Settings completed(Settings given, Map<String, String> environment) {
        if (REQUIRED.stream().allMatch(key -> given.text(key).isEmpty())) {
            return given;
        }
        List<String> founders = SettingType.hosts(given.text(SettingKey.CLUSTER_FOUNDERS));
        check(given, founders);
        Settings settings = given;
        if (settings.text(SettingKey.LINKS_LISTEN).isEmpty()) {
            String announced = settings.text(SettingKey.LINKS_ANNOUNCE);
            String like = announced.isEmpty() ? founders.getFirst() : announced;
            settings = settings.derived(SettingKey.LINKS_LISTEN, "0.0.0.0" + portOf(like));
        }
        String listen = settings.text(SettingKey.LINKS_LISTEN);
        if (listen.endsWith(":0")) {
            throw settings.refuse(SettingKey.LINKS_LISTEN, "cluster.founders needs a fixed port");
        }
        String name = settings.text(SettingKey.LINKS_ANNOUNCE);
        if (name.isEmpty() && AnnouncedAddress.isReachable(listen)) {
            name = listen;
        } else if (name.isEmpty()) {
            name = ownHost(settings, founders, environment) + portOf(listen);
            settings = settings.derived(SettingKey.LINKS_ANNOUNCE, name);
        }
        if (founders.contains(name) && given.text(SettingKey.CLUSTER_ROLE).equals("observer")) {
            throw given.refuse(SettingKey.CLUSTER_ROLE, name + " is a founder, and founders vote");
        }
        return settings;
    }

    private static void check(Settings settings, List<String> founders) {
        for (SettingKey key : REQUIRED) {
            if (settings.text(key).isEmpty()) {
                throw new ConfigRefused(
                        key.key()
                                + " is not set: cluster.name, cluster.secret-file and"
                                + " cluster.founders are needed together");
            }
        }
        int count = founders.size();
        if (Founding.metadataMembers(count, Founding.METADATA_MEMBERS_MAX) != count) {
            throw settings.refuse(
                    SettingKey.CLUSTER_FOUNDERS,
                    "list 1, 2, 3 or 5 founders; further nodes join with the same list");
        }
        if (Set.copyOf(founders).size() != count
                || !founders.stream().allMatch(AnnouncedAddress::isReachable)) {
            throw settings.refuse(
                    SettingKey.CLUSTER_FOUNDERS,
                    "each founder needs its own address, which other machines can connect to");
        }
        if (settings.text(SettingKey.CLUSTER_NAME).length() > NodeInfo.TEXT_LENGTH_MAX) {
            throw settings.refuse(SettingKey.CLUSTER_NAME, "it is too long");
        }
        if (settings.count(SettingKey.CLUSTER_GROUPS) > ClusterSettings.GROUPS_MAX) {
            throw settings.refuse(
                    SettingKey.CLUSTER_GROUPS, "it must be at most " + ClusterSettings.GROUPS_MAX);
        }
    }

    /// This machine as the founders are listed: by IP address, or by host name with their domain.
    private static String ownHost(
            Settings settings, List<String> founders, Map<String, String> environment) {
        try {
            for (String founder : founders) {
                InetAddress literal = AnnouncedAddress.literal(founder);
                if (literal != null && NetworkInterface.getByInetAddress(literal) != null) {
                    return hostOf(founder);
                }
            }
            if (AnnouncedAddress.literal(founders.getFirst()) != null) {
                throw settings.refuse(
                        SettingKey.CLUSTER_FOUNDERS,
                        "none is an address of this machine, so links.announce must be set");
            }
            String variable = environment.getOrDefault("HOSTNAME", "");
            return qualified(
                    variable.isEmpty() ? InetAddress.getLocalHost().getHostName() : variable,
                    founders);
        } catch (UnknownHostException | SocketException e) {
            throw new ConfigRefused("this machine's name is unknown: set links.announce: " + e);
        }
    }

    private static String qualified(String machine, List<String> founders) {
        for (String founder : founders) {
            String host = hostOf(founder);
            if ((host + ".").startsWith(machine + ".") || machine.startsWith(host + ".")) {
                return host;
            }
        }
        String first = hostOf(founders.getFirst());
        return machine.contains(".") || !first.contains(".")
                ? machine
                : machine + first.substring(first.indexOf('.'));
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    /// The port with its colon.
    private static String portOf(String address) {
        return address.substring(address.lastIndexOf(':'));
    }
}
