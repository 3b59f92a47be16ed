package dev.quorate.internal.node.identity;

import dev.quorate.internal.enrolment.KeyRotation;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.security.KeyPair;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the steps of a [KeyRotation]. The thread of the [CertificateRenewer] calls [#advance],
/// so a renewal never runs beside a switch.
final class KeyRotator {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewer.class);

    /// A caller that waits for a new key.
    private static final class Wanted {
        final KeyPair keys = NodeIdentity.newKeyPair();
        final CompletableFuture<NodeIdentity> done = new CompletableFuture<>();
        boolean hasBegun;
    }

    private final RenewerParts parts;
    private final Consumer<MetadataEntry> propose;
    private final KeyRotation rotation;
    private final AtomicReference<@Nullable Wanted> wanted = new AtomicReference<>();
    private volatile BiFunction<List<NodeId>, Bytes, Set<NodeId>> storing = (_, _) -> Set.of();

    /// Whether a switch has failed halfway, so that the files may have another key than the links.
    private boolean isSaveInDoubt;

    KeyRotator(RenewerParts parts, Consumer<MetadataEntry> propose) {
        this.parts = parts;
        this.propose = propose;
        rotation = new KeyRotation(parts.self(), System.nanoTime());
    }

    /// Sets the call that finds those of some nodes that have a key on disk.
    void askThrough(BiFunction<List<NodeId>, Bytes, Set<NodeId>> call) {
        storing = call;
    }

    /// Requests a rotation, or joins the one in progress. Any thread.
    CompletableFuture<NodeIdentity> rotate() {
        Wanted fresh = new Wanted();
        return Objects.requireNonNullElse(wanted.compareAndExchange(null, fresh), fresh).done;
    }

    boolean isBusy() {
        return wanted.get() != null;
    }

    /// Takes one step.
    void advance() throws IOException {
        if (isSaveInDoubt) {
            parts.identity().replace(NodeIdentity.loadOfAnyAge(parts.directory()));
            isSaveInDoubt = false;
        }
        MetadataView view = parts.groupZero().view();
        Wanted caller = wanted.get();
        switch (rotation.step(view, parts.identity().now().spkiSha256(), System.nanoTime())) {
            case KeyRotation.Idle _ when caller != null -> beginOrEnd(caller);
            case KeyRotation.Idle _, KeyRotation.Wait _ -> {}
            case KeyRotation.Propose(NodeKeyChange entry) -> propose(entry);
            case KeyRotation.Ask(List<NodeId> nodes, Bytes key) ->
                    storing.apply(nodes, key).forEach(node -> rotation.stored(node, key));
            case KeyRotation.Switch _ ->
                    switchTo(parts.certified(view, Objects.requireNonNull(caller).keys));
            case KeyRotation.GiveUp(String cause) -> fail(cause);
        }
    }

    private void propose(NodeKeyChange entry) {
        propose.accept(entry);
        if (!(entry instanceof NodeKeyChange.Stage)
                && parts.groupZero().view().identities().stagedKey(parts.self()).isEmpty()) {
            LOG.info(
                    "Key rotation {}: this node's key is {}",
                    entry instanceof NodeKeyChange.Confirm ? "completed" : "abandoned",
                    SecurityView.hex(parts.identity().now().spkiSha256()));
        }
    }

    private void beginOrEnd(Wanted caller) {
        if (caller.hasBegun) {
            wanted.set(null);
            caller.done.complete(parts.identity().now());
        } else {
            caller.hasBegun = true;
            rotation.begin(CertificateRequest.of(caller.keys).spkiSha256(), System.nanoTime());
        }
    }

    private void switchTo(NodeIdentity next) throws IOException {
        isSaveInDoubt = true;
        next.replaceIn(parts.directory());
        parts.identity().replace(next);
        isSaveInDoubt = false;
        LOG.info("Key switched; the old one is accepted until group 0 has confirmed that");
    }

    /// Ends the wait of the caller, if there is one.
    void fail(String cause) {
        Wanted caller = wanted.getAndSet(null);
        if (caller != null) {
            caller.done.completeExceptionally(new IOException(cause));
        }
    }
}
