package dev.quorate.client;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ChangeStream;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.lock.EventFutures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The changes of one key: each one once, in order, without gaps, across failures of nodes and
/// moves. The next ones are requested when the consumer has returned. Thread-safe.
public final class ClientWatch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ClientWatch.class.getName());

    private final ClientCalls calls;
    private final Consumer<ClientEvent> consumer;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final EventFutures<Void> endedFutures = EventFutures.following(ended);
    private final CompletableFuture<ChangeStream> stream = new CompletableFuture<>();
    private volatile String position;

    private ClientWatch(ClientCalls calls, String position, Consumer<ClientEvent> consumer) {
        this.calls = calls;
        this.position = position;
        this.consumer = consumer;
    }

    static ClientWatch start(
            ClientCalls calls,
            String type,
            String key,
            String position,
            Consumer<ClientEvent> consumer) {
        ClientWatch watch = new ClientWatch(calls, position, consumer);
        calls.driver()
                .run(core ->
                        watch.stream.complete(core.watch(type, key, position, watch.new Events())));
        return watch;
    }

    /// All changes up to this position were consumed: store it to continue later. It advances after
    /// each reply of a node, so the events of one reply may repeat after it.
    public String position() {
        return position;
    }

    /// Completes when the watch was closed. It fails with an exception of the consumer, or with a
    /// [CallRejectedException]; after the code `COMPACTED`, read again.
    public CompletableFuture<Void> ended() {
        return endedFutures.next();
    }

    /// Ends the watch. A call of the consumer that has begun still returns.
    @Override
    public void close() {
        ended.complete(null);
        calls.driver().run(_ -> stream.join().close());
    }

    private void fail(Throwable failure) {
        if (ended.completeExceptionally(failure)) {
            LOG.log(System.Logger.Level.WARNING, "Watch ended at " + position + ": " + failure);
        }
    }

    private void deliver(List<RespValue> events, String next) {
        try {
            for (RespValue event : events) {
                if (ended.isDone()) {
                    return;
                }
                consumer.accept(new ClientEvent(event, calls.codecs().get()));
            }
            position = next;
            calls.driver().run(_ -> stream.join().poll());
        } catch (Throwable failure) {
            fail(failure);
        }
    }

    private final class Events implements ChangeStream.Listener {
        @Override
        public void changed(List<RespValue> events, String next) {
            calls.driver().callbacks().execute(() -> deliver(events, next));
        }

        @Override
        public void ended(CallEnd.NotApplied cause) {
            Runnable end =
                    cause.code().equals("CLOSED")
                            ? () -> ended.complete(null)
                            : () -> fail(new CallRejectedException(cause.code(), cause.sentence()));
            calls.driver().callbacks().execute(end);
        }
    }
}
