package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value that this node creates in the registry and owns while its session lasts: a place in the
/// queue of a lock, election or barrier. Its key is never used again.
final class RegistryClaim {
    enum State {
        CREATING,
        OWNED,
        ENDED
    }

    final RegistryKey key;
    State state = State.CREATING;

    /// The fencing token; 0 until the value is owned.
    long token;

    /// The holding that the application has for it; 0 for none.
    long holding;

    /// Why the value was not created; null unless that has failed.
    CallResult.@Nullable Refused failure;

    /// Whether it must exist only if it is first at once (rule C8).
    boolean isTry;

    private final CoordinationContext context;
    private final Bytes content;
    private final long untilNanos;
    private @Nullable RetriedProposal put;

    RegistryClaim(CoordinationContext context, RegistryKey key, Bytes content, long untilNanos) {
        this.context = context;
        this.key = key;
        this.content = content;
        this.untilNanos = untilNanos;
    }

    /// Its kind and name.
    RegistryKey queue() {
        return new RegistryKey(key.kind(), key.name(), "");
    }

    /// Whether the view has the value that it has created.
    boolean isStillOwned() {
        RegistryValue value = context.view.registry().value(key);
        return value != null && value.createdIndex() == token;
    }

    /// Takes the next step in creating the value.
    ///
    /// @return false if the claim must end
    boolean create(boolean hasSession) {
        RegistryValue value = context.view.registry().value(key);
        if (hasSession && value != null) {
            state = State.OWNED;
            token = value.createdIndex();
            return true;
        }
        if (hasSession && put == null) {
            put = new RetriedProposal(context, entry(), untilNanos);
        }
        if (put != null && put.advance() && !put.mayBeApplied()) {
            failure = put.refusal();
        } else if (context.isDue(untilNanos)) {
            failure = PendingCall.TIMED_OUT;
        }
        return failure == null;
    }

    private MetadataEntry entry() {
        MetadataEntry entry =
                new RegistryChange.Put(key, content, context.self, RegistryChange.ABSENT);
        if (isTry) {
            return ClientChange.RequireFree.before(
                    entry, key.name(), /* session= */ 0, /* number= */ 0);
        }
        // a late copy would count as another party; other kinds can wait for the session's sweep
        return key.kind().equals(Leftovers.BARRIER) ? context.once(entry, untilNanos) : entry;
    }

    /// Whether group 0 has refused a try, because another holder has the lock.
    boolean isMissed() {
        return put != null
                && put.isRefused()
                && put.refusal().outcome().cause() == Outcome.Cause.CLAIM_HELD;
    }

    /// Whether the claim depends on the present session.
    boolean isProposed() {
        return put != null;
    }

    /// Whether the value exists, has existed or may still be created.
    boolean mayExist() {
        return put != null && put.mayBeApplied();
    }

    /// Whether the value is owned, and no older value, client's claim or timed lock has its name.
    boolean isFirst() {
        List<RegistryValue> queue = context.queue(key.kind(), key.name());
        return state == State.OWNED
                && ClosedState.endingClaims(context.view) == null
                && !queue.isEmpty()
                && queue.getFirst().key().equals(key)
                && token < context.view.registry().clients().firstToken(key.kind(), key.name())
                && token < QueuedClaim.timedToken(context.view, key.kind(), key.name());
    }
}
