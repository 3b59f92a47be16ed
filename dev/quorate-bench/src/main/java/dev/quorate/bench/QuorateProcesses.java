package dev.quorate.bench;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Three node processes of Quorate, with mutual TLS between them.
///
/// @param ports `cluster`: each request goes to its leader; `plain`: all go to the first node,
///   except that the clients of [RequestMix#SET_BATCH] use all nodes
record QuorateProcesses(QuorateBuild build, List<String> ports, List<BenchHost> hosts)
        implements Subject {
    static final List<String> PORTS = List.of("cluster", "plain");

    @Override
    public String system() {
        return build.system();
    }

    @Override
    public Running start(Path home, int groups, DataSet data) throws IOException {
        if (hosts.equals(BenchHost.LOOPBACK)) {
            DevProcess dev = build.startCluster(home, groups);
            return running(dev.ready().nodes(), data, dev::close);
        }
        HostedCluster cluster = HostedCluster.start(build, hosts, home, groups);
        return running(cluster.nodes(), data, cluster);
    }

    private Running running(List<ReadyFile.Node> nodes, DataSet data, Closeable stop) {
        return new Running(
                nodes.stream().map(ReadyFile.Node::pid).toList(),
                nodes.size(),
                ports.stream().map(port -> target(port, nodes, data)).toList(),
                stop);
    }

    private LoadTarget target(String port, List<ReadyFile.Node> nodes, DataSet data) {
        return port.equals("plain")
                ? new ProcessLoad(
                        system() + "-plain",
                        nodes.stream().map(ReadyFile.Node::plain).toList(),
                        data,
                        ProcessLoad.Port.PLAIN)
                : new ProcessLoad(
                        system(),
                        nodes.stream().map(ReadyFile.Node::redis).toList(),
                        data,
                        ProcessLoad.Port.CLUSTER);
    }
}
