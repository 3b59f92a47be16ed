package dev.quorate.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/// ZooKeeper with fsync and without encryption, and Curator's `InterProcessMutex`.
final class ZooKeeperLocks implements LockService {
    private final List<Integer> ports;
    private final List<Process> processes = new ArrayList<>();
    private final List<CuratorFramework> clients = new ArrayList<>();

    ZooKeeperLocks(Setup setup) throws IOException {
        System.setProperty("zookeeper.sasl.client", "false");
        ports = Setup.freePorts(3 * Setup.MEMBERS);
        List<String> common =
                new ArrayList<>(
                        List.of(
                                "tickTime=2000",
                                "initLimit=30",
                                "syncLimit=10",
                                "admin.enableServer=false",
                                "clientPortAddress=127.0.0.1"));
        for (int member = 0; member < Setup.MEMBERS; member++) {
            common.add(
                    "server.%d=127.0.0.1:%d:%d"
                            .formatted(
                                    member + 1,
                                    ports.get(Setup.MEMBERS + member),
                                    ports.get(2 * Setup.MEMBERS + member)));
        }
        for (int member = 0; member < Setup.MEMBERS; member++) {
            Path home = Files.createDirectories(setup.member(member));
            Files.writeString(home.resolve("myid"), Integer.toString(member + 1));
            List<String> lines = new ArrayList<>(common);
            lines.add("dataDir=" + home.toAbsolutePath());
            lines.add("clientPort=" + ports.get(member));
            processes.add(
                    new ProcessBuilder(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-Xmx1g",
                                    "-XX:+UseSerialGC",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    QuorumPeerMain.class.getName(),
                                    Files.write(home.resolve("zoo.cfg"), lines).toString())
                            .directory(home.toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(home.resolve("log").toFile())
                            .start());
        }
    }

    @Override
    public Holder connect() throws IOException, InterruptedException {
        CuratorFramework client =
                CuratorFrameworkFactory.builder()
                        .connectString("127.0.0.1:" + ports.get(clients.size() % Setup.MEMBERS))
                        .ensembleTracker(false)
                        .retryPolicy(new RetryForever(100))
                        .build();
        clients.add(client);
        client.start();
        if (!client.blockUntilConnected(2, TimeUnit.MINUTES)) {
            throw new IOException("ZooKeeper has not started");
        }
        return name -> {
            InterProcessMutex mutex = new InterProcessMutex(client, "/" + name);
            mutex.acquire();
            return mutex::release;
        };
    }

    @Override
    public void close() {
        clients.forEach(CuratorFramework::close);
        Setup.stop(processes);
    }
}
