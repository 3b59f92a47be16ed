package dev.quorate.bench.load;

import dev.quorate.entities.Entities;
import dev.quorate.listener.QuorateListener;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The main loops of the nodes and of the client of a benchmark. They end with their input.
public final class BenchProcess {
    /// The line of a node's output after which it serves clients.
    public static final String SERVING = "serving";

    /// Begins the lines of the client's output that are replies.
    public static final String REPLY = "reply ";

    private BenchProcess() {}

    /// Runs a node with the default settings.
    ///
    /// @param args its directory, the file of the secret, its addresses for links and for clients,
    ///   the link addresses of all three nodes, and for the spread layout its number of groups
    public static void serve(String[] args, Entities entities, Procedures procedures)
            throws IOException {
        try (Quorate node =
                        Quorate.builder(Path.of(args[0]))
                                .cluster("bench")
                                .secret(Path.of(args[1]))
                                .setting("links.listen", args[2])
                                .setting("redis.listen", args[3])
                                .founders(args[4], args[5], args[6])
                                .settings(
                                        args.length > 7
                                                ? Map.of("cluster.groups", args[7])
                                                : Map.of())
                                .machines(entities)
                                .procedures(procedures)
                                .start();
                var _ = QuorateListener.start(node)) {
            IO.println(SERVING);
            var _ = System.in.readAllBytes();
        }
    }

    /// Replies to the words of each line of the input.
    public static void answer(Function<List<String>, Object> replies) {
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            IO.println(REPLY + replies.apply(List.of(line.split(" ", -1))));
        }
    }
}
