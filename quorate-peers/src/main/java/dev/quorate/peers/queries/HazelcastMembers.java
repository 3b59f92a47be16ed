package dev.quorate.peers.queries;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// The configuration of three Hazelcast members and their client, which use loopback only.
final class HazelcastMembers {
    static final String MAP = "sales";

    /// Hazelcast recommends these for its best performance.
    private static final List<String> FLAGS =
            List.of(
                    "--add-modules=java.se",
                    "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                    "--add-opens=java.base/java.lang=ALL-UNNAMED",
                    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                    "--add-opens=java.management/sun.management=ALL-UNNAMED",
                    "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private final String name = UUID.randomUUID().toString();
    private final List<String> addresses = ChildJvms.freeAddresses(TableCluster.NODES);

    /// Starts the members, and does not wait for them.
    HazelcastMembers(ChildJvms children) throws IOException {
        for (String own : addresses) {
            children.start(
                    HazelcastMembers.class,
                    FLAGS,
                    Stream.concat(Stream.of(name, own), addresses.stream()).toList());
        }
    }

    /// Runs a member. The arguments are the cluster's name, the member's address, and all
    /// addresses.
    public static void main(String[] arguments) throws IOException {
        Config config = new Config().setClusterName(arguments[0]);
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.setProperty(
                "hazelcast.initial.min.cluster.size", Integer.toString(TableCluster.NODES));
        NetworkConfig network = config.getNetworkConfig();
        network.setPort(Integer.parseInt(arguments[1].substring(arguments[1].indexOf(':') + 1)));
        network.setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        network.getJoin().getMulticastConfig().setEnabled(false);
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin()
                .getTcpIpConfig()
                .setEnabled(true)
                .setMembers(List.of(arguments).subList(2, arguments.length));
        config.addMapConfig(
                new MapConfig(MAP)
                        .setBackupCount(TableCluster.NODES - 1)
                        .setInMemoryFormat(InMemoryFormat.OBJECT)
                        .setStatisticsEnabled(false));
        HazelcastSales.register(config.getSerializationConfig());
        ChildJvms.serve(() -> Hazelcast.newHazelcastInstance(config));
    }

    /// A client, which the caller must shut down.
    HazelcastInstance connect() {
        ClientConfig config = new ClientConfig().setClusterName(name);
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.getNetworkConfig()
                .setAddresses(addresses)
                .getAutoDetectionConfig()
                .setEnabled(false);
        config.getConnectionStrategyConfig()
                .getConnectionRetryConfig()
                .setClusterConnectTimeoutMillis(ChildJvms.START_LIMIT.toMillis());
        HazelcastSales.register(config.getSerializationConfig());
        return HazelcastClient.newHazelcastClient(config);
    }
}
