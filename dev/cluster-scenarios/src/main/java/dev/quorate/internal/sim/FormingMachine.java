package dev.quorate.internal.sim;

import dev.quorate.internal.enrolment.AdmissionPolicy;
import dev.quorate.internal.enrolment.CertificatePolicy;
import dev.quorate.internal.enrolment.Claim;
import dev.quorate.internal.enrolment.Formation;
import dev.quorate.internal.enrolment.IdentityConflicts;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.enrolment.MemberSilence;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A machine with a disk and a process, which executes the steps of the production [Formation] and
/// the verdicts of the production [AdmissionPolicy].
final class FormingMachine {
    static final CaCertificate AUTHORITY = CaCertificate.of(Bytes.utf8("authority"));
    static final long REPLACE_AFTER_NANOS = 3_000_000_000L;

    /// A membership, as it is on disk.
    record Seat(ReducedCluster cluster, NodeId node, boolean hasTicket, boolean hasAuthority) {}

    final int number;
    final String name;
    boolean isObserver;
    List<String> founders;
    @Nullable ClusterId expected;
    boolean isResolvable = true;
    int side;

    Bytes savedKey = Bytes.EMPTY;
    @Nullable Seat seat;

    boolean isUp;
    long startedNanos;
    private final FormationRun run;
    private int boot;
    private @Nullable Formation formation;
    private @Nullable AdmissionPolicy policy;
    private @Nullable IdentityConflicts conflicts;
    private MetadataView view = MetadataView.EMPTY;
    private long wakeNanos;
    private boolean isEnding;

    FormingMachine(
            FormationRun run, int number, String name, List<String> founders, boolean isObserver) {
        this.run = run;
        this.number = number;
        this.name = name;
        this.founders = founders;
        this.isObserver = isObserver;
    }

    void start() {
        crash();
        isUp = true;
        startedNanos = run.now();
        Seat held = seat;
        if (held == null) {
            Inquiry own = inquiry(savedKey.isEmpty() ? run.newKey() : savedKey);
            Formation begun = new Formation(own, run.now());
            formation = begun;
            step(begun, own);
        } else {
            List<Bytes> keys = held.hasTicket() ? held.cluster().founderKeys : List.of();
            policy = new AdmissionPolicy(held.cluster().id, held.node(), keys, REPLACE_AFTER_NANOS);
            later(run.random.nextLong(MemberSilence.PERIOD_NANOS), this::tick);
            conflicts =
                    new IdentityConflicts(
                            held.cluster().id, held.node().value() == 1 && expected == null);
            later(MemberNotice.PERIOD_NANOS, () -> sendNotices(1));
        }
    }

    void crash() {
        boot++;
        isUp = false;
        isEnding = false;
        formation = null;
        policy = null;
        conflicts = null;
        view = MetadataView.EMPTY;
    }

    void wipe() {
        crash();
        savedKey = Bytes.EMPTY;
        seat = null;
    }

    /// Plans an action of this process, which a crash drops.
    private void later(long delayNanos, Runnable action) {
        int planned = boot;
        run.after(
                delayNanos,
                () -> {
                    if (boot == planned) {
                        action.run();
                    }
                });
    }

    private Inquiry inquiry(Bytes key) {
        Claim claim =
                new Claim(
                        Bytes.EMPTY,
                        key,
                        name,
                        "",
                        new TreeMap<>(),
                        new TreeMap<>(isObserver ? Map.of(NodeInfo.VOTER, NodeInfo.NO) : Map.of()),
                        new VersionRange(1, ClusterVersion.LATEST));
        return new Inquiry(claim, Bytes.EMPTY, founders, expected);
    }

    private void step(Formation current, Inquiry own) {
        if (isEnding) {
            return;
        }
        switch (current.step(run.now())) {
            case Formation.SaveKey _ ->
                    later(
                            run.delay(),
                            () -> {
                                savedKey = own.key();
                                current.keySaved();
                                step(current, own);
                            });
            case Formation.Inquire(long round, List<String> asked) -> {
                asked.forEach(founder -> inquire(current, own, round, founder));
                step(current, own);
            }
            case Formation.Sleep(long untilNanos) -> {
                if (wakeNanos != untilNanos) {
                    wakeNanos = untilNanos;
                    later(untilNanos - run.now(), () -> step(current, own));
                }
            }
            case Formation.FoundCluster founding -> end(() -> seat = run.found(this, founding));
            case Formation.Enter(InquiryReply.Admitted admission) ->
                    end(() -> seat = run.enter(this, admission));
            case Formation.DiscardKey _ -> end(() -> savedKey = Bytes.EMPTY);
            case Formation.Abort(String sentence) -> throw run.world.unsafe(sentence);
        }
    }

    /// Writes the last file, which takes time, and then starts with it.
    private void end(Runnable write) {
        isEnding = true;
        later(
                run.delay(),
                () -> {
                    write.run();
                    start();
                    run.afterStep(this);
                });
    }

    private void inquire(Formation current, Inquiry own, long round, String founder) {
        int asking = boot;
        run.send(
                this,
                founder,
                own,
                reply -> {
                    if (boot != asking) {
                        return;
                    }
                    current.replied(round, founder, reply);
                    if (!isEnding && run.isNeverUp(founder)) {
                        run.require(
                                current.waitingFor().contains(founder + " ("),
                                name + " does not state that it waits for " + founder);
                    }
                    step(current, own);
                });
    }

    InquiryReply reply(Inquiry inquiry) {
        if (formation != null) {
            return formation.reply(inquiry);
        }
        Seat held = Objects.requireNonNull(seat);
        Bytes authority = held.hasAuthority() ? AUTHORITY.sha256() : Bytes.EMPTY;
        return execute(
                Objects.requireNonNull(policy).decideAlone(view, authority, inquiry), inquiry);
    }

    private InquiryReply execute(AdmissionPolicy.Verdict verdict, Inquiry inquiry) {
        ReducedCluster cluster = Objects.requireNonNull(seat).cluster();
        return switch (verdict) {
            case AdmissionPolicy.HandTicket(NodeId node, Bytes authority) ->
                    run.grant(new Seat(cluster, node, true, !authority.isEmpty()));
            case AdmissionPolicy.Certify certify ->
                    run.grant(new Seat(cluster, certify.node(), false, false));
            case AdmissionPolicy.ConfirmView _ ->
                    cluster.commitsWith(run.heardBy(this)::contains)
                            ? execute(
                                    Objects.requireNonNull(policy).decide(cluster.view(), inquiry),
                                    inquiry)
                            : new InquiryReply.NotYet("group 0 does not answer");
            case AdmissionPolicy.Register register -> {
                run.propose(this, register);
                yield new InquiryReply.NotYet("group 0 has not replied yet");
            }
            case AdmissionPolicy.NameInUse(String sentence) -> new InquiryReply.NotYet(sentence);
            case AdmissionPolicy.Decline(InquiryReply reply) -> reply;
        };
    }

    private MemberNotice notice() {
        return MemberNotice.of(
                Objects.requireNonNull(seat).cluster().id, name, view, run.heardBy(this)::contains);
    }

    private void sendNotices(long period) {
        later(MemberNotice.PERIOD_NANOS, () -> sendNotices(period + 1));
        Set<NodeId> heard = run.heardBy(this);
        // a node that was removed has stopped
        if (!heard.isEmpty()) {
            notice().recipients(founders, view, heard::contains, period)
                    .forEach(founder -> run.send(this, founder, notice()));
        }
    }

    /// Takes a notice, and checks that a member reports exactly those of another cluster.
    void noticed(MemberNotice other) {
        if (formation != null) {
            formation.noticed(other);
        } else if (conflicts != null) {
            int before = conflicts.current(view, run.now()).size();
            boolean mustYield =
                    !conflicts.whyYields(run.now()).isEmpty()
                            || (other.hasMajority()
                                    && expected == null
                                    && Objects.requireNonNull(seat).node().value() == 1
                                    && !other.cluster().equals(notice().cluster()));
            conflicts.noticed(other, run.now());
            run.require(
                    mustYield != conflicts.whyYields(run.now()).isEmpty(),
                    name
                            + " must refuse clients exactly if it has founded beside a working"
                            + " cluster");
            var after = conflicts.current(view, run.now());
            run.require(
                    other.cluster().equals(notice().cluster())
                            ? after.size() == before
                            : after.stream().anyMatch(one -> one.subject().equals(other.name())),
                    name + " is wrong about a second cluster on " + other.name());
        }
    }

    private void tick() {
        later(MemberSilence.PERIOD_NANOS, this::tick);
        Seat held = Objects.requireNonNull(seat);
        var heard = run.heardBy(this);
        if (held.cluster().commitsWith(heard::contains)) {
            held.cluster().advance(heard);
            view = held.cluster().view();
            run.checkObservers(held.cluster());
            if (!held.hasAuthority()
                    && CertificatePolicy.issuerRefusal(view, held.node(), AUTHORITY.sha256())
                            .isEmpty()
                    && run.reachesAuthority(this)) {
                run.require(!isObserver, "observer " + name + " got the CA's key");
                seat = new Seat(held.cluster(), held.node(), held.hasTicket(), true);
            }
        }
        Objects.requireNonNull(policy).observe(view, heard::contains, run.now());
        run.observed(this, heard);
    }
}
