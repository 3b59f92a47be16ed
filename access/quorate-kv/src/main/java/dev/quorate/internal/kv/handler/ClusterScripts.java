package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.client.NodeScripts;
import dev.quorate.internal.kv.client.ScriptCache;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Connects the scripts of this node with the cluster's list and the other nodes, which the plain
/// port uses. Each future gives `OK` or the error of the cluster, and never fails.
record ClusterScripts(ScriptCache cache, NodeScripts nodes, ShardRoute route) {
    static ClusterScripts of(CommandDispatcher server) {
        return new ClusterScripts(
                server.clients().scripts(), server.clients().nodeScripts(), server.route());
    }

    /// `SCRIPT LOAD`.
    CompletableFuture<Reply> load(String name, CompiledScript script) {
        return write(ScriptCall.ScriptMode.LOAD, script.text())
                .thenApply(reply -> {
                    Reply result = observe(name, reply);
                    cache.add(name, script, /* wallMicros= */ 0);
                    return result;
                });
    }

    /// `SCRIPT FLUSH`.
    CompletableFuture<Reply> flush() {
        return write(ScriptCall.ScriptMode.FLUSH, Bytes.EMPTY)
                .thenApply(reply -> observe("", reply));
    }

    /// Adds the scripts with these names to the cache, as far as the list or another node has them.
    CompletableFuture<Reply> fetch(List<String> names) {
        return CompletableFuture.supplyAsync(() -> fetchNow(names), route.scheduler()::spawn);
    }

    /// Reads one script after the other, so that few texts are under way.
    private Reply fetchNow(List<String> names) {
        for (String name : names) {
            if (route.scheduler().join(fetchListed(name)) instanceof Reply.AnyError error) {
                return error;
            }
        }
        List<String> missing = names.stream().filter(name -> cache.find(name) == null).toList();
        if (!missing.isEmpty()) {
            nodes.fetch(missing);
        }
        return Reply.OK;
    }

    private CompletableFuture<Reply> fetchListed(String name) {
        ScriptCall call =
                ScriptCall.ofList(
                        ScriptCall.ScriptMode.FIND, Bytes.EMPTY, List.of(Bytes.utf8(name)));
        return route.read(call.slot(), new KvQuery.RunScript(call), /* allowReplica= */ false)
                .thenApply(reply -> observe(name, reply));
    }

    /// Looks for a `SCRIPT FLUSH` on another node now and then, without waiting for the result.
    void watchForFlush() {
        if (cache.isCheckDue(route.scheduler().wallMicros())) {
            var _ = fetchListed("");
        }
    }

    /// Adds a script to the cache only, and returns whether it was new.
    boolean add(String name, CompiledScript script) {
        return cache.add(name, script, route.scheduler().wallMicros());
    }

    private CompletableFuture<Reply> write(ScriptCall.ScriptMode mode, Bytes text) {
        ScriptCall call = ScriptCall.ofList(mode, text, List.of());
        return route.write(call.slot(), new KvWrite.RunScript(call));
    }

    private Reply observe(String name, Reply reply) {
        if (!(reply instanceof Reply.Sequence(List<Reply> items)
                && items.getFirst() instanceof Reply.Int(long flushedMicros))) {
            return reply;
        }
        cache.flushedAt(flushedMicros);
        if (items.getLast() instanceof Reply.Bulk(Bytes text)) {
            cache.add(name, CompiledScript.of(text), /* wallMicros= */ 0);
        }
        return Reply.OK;
    }
}
