package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.BACKOFF_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;

import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One passage through a barrier. Each client creates a member. Once there are enough, one client
/// adds their names to the *opening*, the value without a member, and those named there pass. A
/// name stays until its member is removed; the leader of group 0 removes an opening without
/// members.
///
/// The opening entry also rewrites its members, and a client that gives up removes its member only
/// if that is unchanged. So the log decides whether a client counts.
final class BarrierSteps implements PendingCall.Steps {
    private static final String SEPARATOR = " ";
    private static final long ARRIVAL_NANOS_MAX = 30 * SECOND_NANOS;
    private static final long STAND_IN_NANOS = SECOND_NANOS;

    private final CoordinationContext context;
    private final NodeLockSession session;
    private final PendingCall call;
    private final int parties;
    private final RegistryClaim claim;
    private final RegistryKey opening;
    private final long endNanos;
    private @Nullable RetriedProposal open;
    private @Nullable RetriedProposal leave;
    private long standInNanos = Long.MAX_VALUE;
    private long retryNanos;

    BarrierSteps(
            CoordinationContext context,
            NodeLockSession session,
            PendingCall call,
            CoordinationCall.AwaitBarrier barrier) {
        this.context = context;
        this.session = session;
        this.call = call;
        parties = barrier.parties();
        opening = new RegistryKey(Leftovers.BARRIER, barrier.name(), "");
        endNanos = call.untilNanos + Coordinator.GRACE.toNanos();
        claim =
                session.claim(
                        opening.kind(),
                        opening.name(),
                        Bytes.EMPTY,
                        Math.min(call.replyUntilNanos, context.nanos + ARRIVAL_NANOS_MAX));
    }

    @Override
    public boolean advance() {
        if (!call.isFinished()) {
            decide();
        }
        if (call.isFinished()) {
            session.end(claim);
        }
        return call.isFinished();
    }

    private void decide() {
        call.mayHaveEffect = claim.mayExist();
        RegistryValue opened = context.view.registry().value(opening);
        Set<String> passing =
                opened == null
                        ? Set.of()
                        : new TreeSet<>(List.of(opened.content().toUtf8().split(SEPARATOR)));
        if (passing.contains(claim.key.member())) {
            call.finish(PendingCall.DONE);
        } else if (leave != null && leave.advance() && leave.isApplied()) {
            call.finish(PendingCall.MISSED);
        } else if (context.isDue(endNanos)) {
            call.fail(PendingCall.TIMED_OUT);
        } else if (leave == null) {
            switch (claim.state) {
                case CREATING -> {}
                case OWNED -> await(opened, passing);
                case ENDED ->
                        call.fail(claim.failure == null ? PendingCall.TIMED_OUT : claim.failure);
            }
        }
    }

    private void await(@Nullable RegistryValue opened, Set<String> passing) {
        if (open != null && open.advance()) {
            open = null;
            retryNanos = context.nanos + BACKOFF_NANOS;
        }
        List<RegistryValue> next =
                context.queue(opening.kind(), opening.name()).stream()
                        .filter(member -> !passing.contains(member.key().member()))
                        .limit(parties)
                        .toList();
        if (next.size() < parties) {
            standInNanos = Long.MAX_VALUE;
        } else if (open == null) {
            // the last one to arrive opens; the others stand in if it does not
            standInNanos = Math.min(standInNanos, context.nanos + STAND_IN_NANOS);
            if ((next.getLast().key().equals(claim.key) || context.isDue(standInNanos))
                    && context.isDue(retryNanos)) {
                standInNanos = Long.MAX_VALUE;
                open(opened, passing, next);
            }
        }
        if (open == null && context.isDue(call.untilNanos)) {
            RegistryValue own = Objects.requireNonNull(context.view.registry().value(claim.key));
            MetadataEntry removal =
                    new MetadataEntry.Batch(
                            List.of(
                                    rewriting(own),
                                    new RegistryChange.Remove(claim.key, RegistryChange.ANY)));
            leave = new RetriedProposal(context, context.once(removal, endNanos), endNanos);
        }
    }

    private void open(
            @Nullable RegistryValue opened, Set<String> passing, List<RegistryValue> next) {
        Stream<String> earlier =
                context.queue(opening.kind(), opening.name()).stream()
                        .map(member -> member.key().member())
                        .filter(passing::contains);
        Bytes names =
                Bytes.utf8(
                        Stream.concat(earlier, next.stream().map(member -> member.key().member()))
                                .collect(Collectors.joining(SEPARATOR)));
        if (names.length() > RegistryValue.BYTES_MAX) {
            call.finish(
                    new CallResult.InDoubt(
                            "too many clients pass " + opening + " at once; use fewer than 3,000"));
            return;
        }
        List<MetadataEntry> entries = new ArrayList<>();
        next.forEach(member -> entries.add(rewriting(member)));
        entries.add(
                new RegistryChange.Put(
                        opening,
                        names,
                        /* owner= */ null,
                        opened == null ? RegistryChange.ABSENT : opened.changedIndex()));
        open = new RetriedProposal(context, new MetadataEntry.Batch(entries));
    }

    /// Changes only the version of a member; refused if it was changed or removed.
    private static MetadataEntry rewriting(RegistryValue member) {
        return new RegistryChange.Put(
                member.key(), member.content(), member.owner(), member.changedIndex());
    }
}
