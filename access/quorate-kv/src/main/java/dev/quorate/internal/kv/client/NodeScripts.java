package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Fetches scripts that only other nodes have. `EVAL` writes its script to no list, so it costs
/// nothing more, and generated scripts fill only the cache of their node. Thread-safe.
public final class NodeScripts {
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    /// @param flushedMicros log time of the last `SCRIPT FLUSH`, which the other node may have
    ///   missed
    private record Wanted(List<Bytes> names, long flushedMicros) {}

    private record Lookup(ScriptCache cache) implements NodeOperation<Wanted, List<Bytes>> {
        @Override
        public String name() {
            return "quorate.kv.scripts";
        }

        @Override
        public Codec<Wanted> requests() {
            return Formats.of(
                    (out, wanted) -> out.list(wanted.names()).i64(wanted.flushedMicros()),
                    in -> new Wanted(in.list(), in.i64()));
        }

        @Override
        public Codec<List<Bytes>> results() {
            return Formats.of(BytesWriter::list, BytesReader::list);
        }

        @Override
        public List<Bytes> run(Wanted wanted, Budget budget) {
            cache.flushedAt(wanted.flushedMicros());
            return wanted.names().stream()
                    .map(name -> cache.find(name.toUtf8()))
                    .filter(Objects::nonNull)
                    .map(CompiledScript::text)
                    .toList();
        }
    }

    private final ServedCluster cluster;
    private final ScriptCache cache;
    private final Lookup lookup;

    NodeScripts(ServedCluster cluster, ScriptCache cache) {
        this.cluster = cluster;
        this.cache = cache;
        lookup = new Lookup(cache);
        Queries queries = cluster.queries();
        if (queries != null) {
            queries.replace(lookup);
        }
    }

    /// Adds the named scripts that other nodes have to the cache. A node that does not reply within
    /// a second has none. Blocks.
    public void fetch(List<String> names) {
        Queries queries = cluster.queries();
        List<NodeId> others = cluster.view().otherLiveNodes();
        if (queries == null || others.isEmpty()) {
            return;
        }
        Wanted wanted =
                new Wanted(
                        names.stream().distinct().map(Bytes::utf8).toList(), cache.flushedMicros());
        try {
            for (List<Bytes> texts :
                    queries.within(DEADLINE).callEach(others, lookup, wanted).values()) {
                for (Bytes text : texts) {
                    cache.add(
                            LuaInterpreter.sha1(text),
                            CompiledScript.of(text),
                            /* wallMicros= */ 0);
                }
            }
        } catch (RejectedException _) {
            // this node stops, or runs too many queries; after NOSCRIPT the client sends the text
        }
    }
}
