package dev.quorate.client;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.KeptClaim;
import dev.quorate.internal.client.core.SessionClaim;
import java.util.concurrent.CompletableFuture;

/// An announced instance that returns by itself after an outage. The instance of a lost session may
/// be listed beside it for a few seconds. Thread-safe.
public final class KeptAnnouncement implements AutoCloseable {
    private final ClientCalls calls;
    private final KeptClaim claim;

    private KeptAnnouncement(ClientCalls calls, KeptClaim claim) {
        this.calls = calls;
        this.claim = claim;
    }

    static KeptAnnouncement start(ClientCalls calls, ClientEvents events, SessionClaim.Spec spec) {
        CompletableFuture<Boolean> made = new CompletableFuture<>();
        KeptClaim.Listener listener =
                new KeptClaim.Listener() {
                    @Override
                    public void made() {
                        made.complete(true);
                    }

                    @Override
                    public void failed(CallEnd.NotApplied cause) {
                        if (!made.completeExceptionally(
                                new CallRejectedException(cause.code(), cause.sentence()))) {
                            events.warn(
                                    "The announcement of "
                                            + spec.name()
                                            + " has failed for good: "
                                            + cause.sentence());
                        }
                    }

                    @Override
                    public void retried(CallEnd.NotApplied cause) {
                        made.complete(false);
                        events.warn(
                                "The announcement of "
                                        + spec.name()
                                        + " is retried: "
                                        + cause.sentence());
                    }
                };
        KeptClaim claim = calls.driver().get(core -> core.keep(spec, listener));
        ClientCalls.await(made, () -> calls.driver().run(_ -> claim.release(() -> {})));
        return new KeptAnnouncement(calls, claim);
    }

    /// Whether the cluster certainly lists the instance now.
    public boolean isAnnounced() {
        return calls.driver().get(_ -> claim.isMade());
    }

    /// Ends the announcement, as [RemoteLock#close] does.
    @Override
    public void close() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        calls.driver().run(_ -> claim.release(() -> released.complete(null)));
        calls.awaitRelease(released);
    }
}
