package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.metadata.rules.ClientRules;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Serves the sessions, claims and timed locks of clients on one node (docs/adr/0020). It holds
/// nothing for them: all that outlasts a call is in group 0, so any node can take the next one.
///
/// Not thread-safe; the receivers of effects and replies must not call back.
public final class ClaimServer implements CoordinationMachine {
    /// Calls in progress. Renewals are counted apart, so that waits cannot displace them.
    static final int CALLS_MAX = 32_768;

    /// Entries that one session has in flight; for calls without a session, one user. A burst
    /// beyond that waits here, because in the log it would delay the renewals of all clients.
    static final int WINDOW = 32;

    private static final ClaimReply OK = new ClaimReply.Done(0, 0);

    private record Proposed(
            ServedCall call,
            Sender sender,
            RetriedProposal proposal,
            Consumer<RetriedProposal> whenVisible) {}

    /// @param session 0 for none
    private record Sender(String user, long session) {}

    /// Counts calls in progress, in all and by user.
    private static final class Admission {
        private final Map<String, Integer> byUser = new TreeMap<>();
        private int count;

        boolean admits(ServedCall call) {
            if (count >= CALLS_MAX
                    || byUser.getOrDefault(call.user, 0) >= CALLS_MAX / ClientTable.SHARES) {
                return false;
            }
            count++;
            byUser.merge(call.user, 1, Integer::sum);
            call.onFinish(() -> {
                count--;
                byUser.computeIfPresent(call.user, (_, open) -> open == 1 ? null : open - 1);
            });
            return true;
        }
    }

    private final long originNanos;
    private final CoordinationContext context;
    private final ViewConfirmation confirmation;
    private final RenewalBatches renewals;
    private final ClaimWaits waits;
    private final ServedSettings settings;
    private final Admission openCalls = new Admission();
    private final Admission openRenewals = new Admission();
    private final Admission openWaits = new Admission();
    // in the order of the calls, which becomes the order of the queues
    private final List<Proposed> proposals = new ArrayList<>();
    private long lastSerial;

    /// Creates a server without calls.
    ///
    /// @param effects gets only [CoordinationEffect.Propose]
    /// @param read begins a linearizable read of group 0, whose outcome goes to [#confirmed]
    public ClaimServer(
            NodeId self,
            Moment now,
            RandomGenerator random,
            Consumer<CoordinationEffect> effects,
            Runnable read) {
        originNanos = now.nanos();
        context = new CoordinationContext(new NodeBoot(self, 0), random, effects);
        confirmation = new ViewConfirmation(context, read);
        renewals = new RenewalBatches(context, confirmation);
        waits = new ClaimWaits(context, confirmation);
        settings = new ServedSettings(context, confirmation, this::propose);
    }

    @Override
    public void observe(Moment now, long clusterMicros, long latestMicros, MetadataView view) {
        context.observe(
                now.nanos() - originNanos, now.wallMicros(), clusterMicros, latestMicros, view);
        waits.viewChanged();
    }

    /// Begins a call. One that the view decides is answered before this method returns.
    public void start(ServedCall call, ClaimRequest request) {
        call.serial = ++lastSerial;
        call.arrivalNanos = context.nanos;
        context.wake();
        // those that wait for a lock must not keep out its release (rule G1)
        Admission others = request instanceof ClaimRequest.Await ? openWaits : openCalls;
        if (!(request instanceof ClaimRequest.Renew ? openRenewals : others).admits(call)) {
            call.fail("too many commands wait on this node; retry later, or on another node");
        } else {
            serve(call, request);
        }
    }

    private void serve(ServedCall call, ClaimRequest request) {
        switch (request) {
            case ClaimRequest.Open open -> open(call, open);
            case ClaimRequest.Renew renew -> renewals.add(call, renew);
            case ClaimRequest.Close(long session) -> close(call, session);
            case ClaimRequest.Claim claim -> claim(call, claim, /* isTry= */ false);
            case ClaimRequest.Await await ->
                    waits.awaitFirst(call, await.session(), await.number(), await.limit());
            case ClaimRequest.Release(long session, long number) -> release(call, session, number);
            case ClaimRequest.Members members -> waits.awaitChange(call, members);
            case ClaimRequest.Hold hold -> hold(call, hold);
            case ClaimRequest.Try attempt -> tryLock(call, attempt);
            case ClaimRequest.GetSetting(String name) -> settings.get(call, name);
            case ClaimRequest.PutSetting put -> settings.put(call, put);
            case ClaimRequest.ReadSettings read -> settings.read(call, read);
        }
    }

    private ClientTable table() {
        return context.view.registry().clients();
    }

    private void open(ServedCall call, ClaimRequest.Open open) {
        long nonce = context.random.nextLong();
        propose(
                call,
                new ClientChange.Open(call.user, nonce, open.lifetime().toNanos() / 1_000),
                applied -> {
                    ClaimSession session = table().openedWith(nonce);
                    if (session == null || !session.user().equals(call.user)) {
                        call.fail("the session has expired before this node could reply");
                    } else {
                        call.finish(session, applied);
                    }
                });
    }

    private void close(ServedCall call, long id) {
        ClaimSession session = table().session(id);
        if (session == null && id <= table().lastSession()) {
            call.finish(OK);
        } else if (session == null
                || session.user().equals(call.user)
                || !call.refuseSession(context.view, id, /* isCurrent= */ false)) {
            propose(call, new ClientChange.Close(call.user, id), _ -> call.finish(OK));
        }
    }

    private void tryLock(ServedCall call, ClaimRequest.Try attempt) {
        claim(
                call,
                new ClaimRequest.Claim(
                        attempt.session(),
                        attempt.number(),
                        ClientClaim.LOCK,
                        attempt.name(),
                        Bytes.EMPTY,
                        Duration.ZERO),
                /* isTry= */ true);
    }

    private void claim(ServedCall call, ClaimRequest.Claim claim, boolean isTry) {
        ClientChange.Claim entry =
                new ClientChange.Claim(
                        call.user,
                        claim.session(),
                        claim.number(),
                        claim.kind(),
                        claim.name(),
                        claim.value(),
                        context.self.node(),
                        UnknownFields.NONE);
        Runnable await =
                () -> waits.awaitFirst(call, claim.session(), claim.number(), claim.limit());
        ClientClaim known = waits.find(call, claim.session(), claim.number());
        MetadataOutcome.Rejected mismatch =
                known == null ? null : ClientRules.mismatch(known, entry);
        if (mismatch != null) {
            call.refuse(mismatch);
        } else if (known != null) {
            await.run();
        } else if (!call.isFinished()) {
            propose(
                    call,
                    claim.session(),
                    isTry
                            ? ClientChange.RequireFree.before(
                                    entry, claim.name(), claim.session(), claim.number())
                            : entry,
                    _ -> await.run());
        }
    }

    private void release(ServedCall call, long id, long number) {
        if (call.refuseSession(context.view, id, /* isCurrent= */ false)) {
            return;
        }
        ClaimSession session = table().session(id);
        if (session != null
                && number <= session.lastNumber()
                && table().claim(id, number) == null) {
            call.finish(OK);
        } else {
            propose(
                    call,
                    id,
                    new ClientChange.Release(call.user, id, number),
                    _ -> call.finish(OK));
        }
    }

    private void hold(ServedCall call, ClaimRequest.Hold hold) {
        // the record of its release may be gone (rule C9)
        if (context.logMicros > hold.expiryMicros()) {
            call.fail("the request has arrived after its expiry, a log time as that of Q.INFO");
            return;
        }
        propose(
                call,
                hold.entry(call.user, context.logMicros),
                _ -> {
                    TimedHold held = table().hold(hold.name(), hold.holder());
                    call.finish(new ClaimReply.Done(held == null ? 0 : held.token(), 0));
                });
    }

    private void propose(ServedCall call, MetadataEntry entry, Consumer<RetriedProposal> then) {
        propose(call, /* session= */ 0, entry, then);
    }

    private void propose(
            ServedCall call, long session, MetadataEntry entry, Consumer<RetriedProposal> then) {
        call.mayHaveEffect = true;
        long untilNanos = context.nanos + ServedCall.REPLY_NANOS;
        proposals.add(
                new Proposed(
                        call,
                        new Sender(call.user, session),
                        new RetriedProposal(context, entry, untilNanos),
                        then));
    }

    @Override
    public void replied(long attempt, Outcome outcome) {
        context.replied(attempt, outcome);
    }

    /// Takes the outcome of a read.
    public void confirmed(Outcome outcome) {
        confirmation.replied(outcome);
        context.wake();
    }

    @Override
    public void advance() {
        context.wakeNanos = Long.MAX_VALUE;
        // a call that continues may propose again
        List<Proposed> open = new ArrayList<>(proposals);
        proposals.clear();
        Map<Sender, Integer> inFlight = new HashMap<>();
        open.removeIf(one -> advance(one, inFlight));
        proposals.addAll(0, open);
        renewals.advance();
        waits.advance();
        confirmation.resume();
        settings.advance();
        confirmation.advance(lastSerial, !waits.isEmpty() || settings.hasWaits());
    }

    private boolean advance(Proposed one, Map<Sender, Integer> inFlight) {
        if (one.call.isFinished()) {
            return true;
        }
        // those ahead of it have earlier deadlines, so it needs no timer
        if (inFlight.getOrDefault(one.sender, 0) >= WINDOW || !one.proposal.advance()) {
            inFlight.merge(one.sender, 1, Integer::sum);
            return false;
        }
        if (one.proposal.isVisible()) {
            confirmation.sawEntryOf(one.call);
            one.whenVisible.accept(one.proposal);
        } else {
            one.call.fail(one.proposal);
        }
        return true;
    }

    @Override
    public long waitNanos() {
        return context.waitNanos();
    }
}
