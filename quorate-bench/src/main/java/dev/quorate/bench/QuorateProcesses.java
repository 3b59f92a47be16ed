package dev.quorate.bench;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Three node processes of Quorate, with mutual TLS between them.
///
/// @param ports `cluster`: each request goes to its leader; `plain`: all go to the first node
record QuorateProcesses(QuorateBuild build, List<String> ports) implements Subject {
    static final List<String> PORTS = List.of("cluster", "plain");

    @Override
    public String system() {
        return build.system();
    }

    @Override
    public Running start(Path home, int groups, DataSet data) throws IOException {
        DevProcess dev = build.startCluster(home, groups);
        List<ReadyFile.Node> nodes = dev.ready().nodes();
        return new Running(
                nodes.stream().map(ReadyFile.Node::pid).toList(),
                nodes.size(),
                ports.stream().map(port -> target(port, nodes, data)).toList(),
                dev::close);
    }

    private LoadTarget target(String port, List<ReadyFile.Node> nodes, DataSet data) {
        return port.equals("plain")
                ? new ProcessLoad(
                        system() + "-plain", List.of(nodes.getFirst().plain()), data, false)
                : new ProcessLoad(
                        system(), nodes.stream().map(ReadyFile.Node::redis).toList(), data, false);
    }
}
