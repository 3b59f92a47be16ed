package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Several connections to the plain port of a cluster.
final class ParallelClients implements AutoCloseable {
    private static final int CONNECTIONS = 4;

    private final List<RetryingClient> clients = new ArrayList<>();

    /// @throws CommandFailure if the server cannot be reached, or has only a part of the keys
    ParallelClients(RedisEndpoint endpoint) {
        try {
            while (clients.size() < CONNECTIONS) {
                clients.add(new RetryingClient(endpoint));
            }
            if (first().ask("hello", 2) instanceof Reply.Sequence hello
                    && Replies.property(hello, "mode") instanceof Reply.Bulk(Bytes mode)
                    && !mode.toUtf8().equals("standalone")) {
                throw new CommandFailure(
                        endpoint
                                + " serves only a part of the keys: use the port of the setting"
                                + " redis.plain.");
            }
        } catch (CommandFailure e) {
            clients.forEach(RetryingClient::close);
            throw e;
        }
    }

    /// The connection for single commands.
    RetryingClient first() {
        return clients.getFirst();
    }

    /// Divides keys among the connections, and returns all results. No part is empty.
    <K, R> List<R> divide(
            List<K> keys,
            Function<K, Bytes> name,
            BiFunction<RetryingClient, List<K>, List<R>> work) {
        List<CompletableFuture<List<R>>> running = new ArrayList<>();
        for (List<K> part : KeyPartition.of(keys, name, CONNECTIONS)) {
            RetryingClient client = clients.get(running.size());
            running.add(
                    CompletableFuture.supplyAsync(
                            () -> work.apply(client, part), Thread::startVirtualThread));
        }
        try {
            CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        return running.stream().flatMap(part -> part.join().stream()).toList();
    }

    @Override
    public void close() {
        clients.forEach(RetryingClient::close);
    }
}
