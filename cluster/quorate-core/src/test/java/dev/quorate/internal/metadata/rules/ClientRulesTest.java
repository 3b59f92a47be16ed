package dev.quorate.internal.metadata.rules;

import static dev.quorate.internal.metadata.Samples.n;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataQuota;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.Samples;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.ClientChange.Close;
import dev.quorate.metadata.ClientChange.Hold;
import dev.quorate.metadata.ClientChange.Release;
import dev.quorate.metadata.ClientChange.Renew;
import dev.quorate.metadata.ClientChange.Renewal;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The sessions, claims and timed locks of clients in group 0.
class ClientRulesTest {
    private static final long SECOND = 1_000_000;
    private static final Bytes LARGE = Bytes.wrap(new byte[RegistryValue.BYTES_MAX]);

    private MetadataState state = Samples.founded(3, 2, 3);
    private long nowMicros = 100 * SECOND;
    private long nonce;

    /// Applies an entry, and returns the cause of its rejection.
    private @Nullable ClaimRefusal apply(MetadataEntry entry) {
        MetadataState.Step step = state.apply(state.index() + 1, nowMicros, entry);
        state = step.state();
        if (step.outcome() instanceof MetadataOutcome.Rejected rejected) {
            assertThat(ClaimRefusal.of(rejected.outcome())).as(rejected.sentence()).isNotNull();
            return ClaimRefusal.of(rejected.outcome());
        }
        return null;
    }

    private ClientTable table() {
        return state.view().registry().clients();
    }

    private long open(String user) {
        assertThat(apply(new ClientChange.Open(user, ++nonce, 5 * SECOND))).isNull();
        return table().lastSession();
    }

    private static MetadataEntry claim(String user, long session, long number, Bytes value) {
        return new ClientChange.Claim(
                user, session, number, "lock", "report", value, n(1), UnknownFields.NONE);
    }

    private static MetadataEntry claim(long session, long number) {
        return claim("shop", session, number, Bytes.EMPTY);
    }

    private Hold hold(String holder, long number, long seconds) {
        return new Hold("shop", "job", holder, number, seconds * SECOND, nowMicros);
    }

    private void expire() {
        ClientRules.expired(state.view(), nowMicros).forEach(this::apply);
    }

    @Test
    void oneRenewalHasAResultForEachSessionAndRevivesNone() {
        long expired = open("shop");
        long closed = open("shop");
        apply(new Close("shop", closed));
        nowMicros += 3 * SECOND;
        long live = open("shop");
        nowMicros += 2 * SECOND;

        assertThat(
                        apply(
                                new Renew(
                                        List.of(
                                                new Renewal("shop", expired),
                                                new Renewal("shop", closed),
                                                new Renewal("shop", live)))))
                .isNull();

        assertThat(table().sessions()).extracting(ClaimSession::id).containsExactly(live);
        assertThat(table().session(live).expiresAtMicros()).isEqualTo(nowMicros + 5 * SECOND);
        assertThat(apply(claim(expired, 1))).isEqualTo(ClaimRefusal.ENDED);
    }

    @Test
    void aRepeatedOpeningOrClaimChangesNothing() {
        long session = open("shop");
        apply(claim(session, 1));
        apply(claim(session, 2));
        ClientTable before = table();

        assertThat(apply(new ClientChange.Open("shop", nonce, 5 * SECOND))).isNull();
        assertThat(apply(claim(session, 1))).isNull();

        assertThat(table()).isEqualTo(before);
        assertThat(table().claim(session, 1).token()).isLessThan(table().claim(session, 2).token());
    }

    @Test
    void aLateCopyOfAReleasedClaimIsRefused() {
        long session = open("shop");
        apply(claim(session, 1));
        apply(new Release("shop", session, 1));
        assertThat(apply(claim(session, 1))).isEqualTo(ClaimRefusal.RELEASED);

        // a release that overtakes its claim
        apply(new Release("shop", session, 2));
        assertThat(apply(claim(session, 2))).isEqualTo(ClaimRefusal.RELEASED);
        assertThat(table().claims()).isEmpty();
    }

    @Test
    void anotherUserCannotUseASessionOrATimedLock() {
        long session = open("shop");
        apply(claim(session, 1));
        apply(hold("a", 0, 9));
        ClientTable before = table();
        nowMicros += SECOND;

        assertThat(apply(claim("mail", session, 2, Bytes.EMPTY))).isEqualTo(ClaimRefusal.NOPERM);
        assertThat(apply(new Release("mail", session, 1))).isEqualTo(ClaimRefusal.NOPERM);
        assertThat(apply(new Close("mail", session))).isEqualTo(ClaimRefusal.NOPERM);
        assertThat(apply(new Hold("mail", "job", "a", 1, 0, nowMicros)))
                .isEqualTo(ClaimRefusal.NOPERM);
        assertThat(apply(new Hold("mail", "job", "a", 0, 1, nowMicros)))
                .isEqualTo(ClaimRefusal.HELD);
        apply(new Renew(List.of(new Renewal("mail", session))));

        assertThat(table()).isEqualTo(before);
    }

    private long fill(String user) {
        long session = open(user);
        long number = 1;
        for (Bytes value : List.of(LARGE, Bytes.EMPTY)) {
            while (apply(claim(user, session, number, value)) == null) {
                number++;
            }
        }
        return session;
    }

    @Test
    void oneUserGetsOnlyItsShareOfClaims() {
        long session = fill("greedy");

        assertThat(table().usage().bytes()).isLessThanOrEqualTo(ClientTable.BYTES_MAX / 4);
        assertThat(apply(new Hold("greedy", "a long name", "holder", 0, 1, nowMicros)))
                .isEqualTo(ClaimRefusal.LIMIT);
        assertThat(apply(claim(open("shop"), 1))).isNull();
        apply(new Close("greedy", session));
        assertThat(table().usage("greedy")).isEqualTo(ClientTable.EMPTY.usage());
    }

    @Test
    void oneUserGetsOnlyItsShareOfSessions() {
        for (int i = 0; i < ClientTable.SESSIONS_MAX / 4; i++) {
            open("greedy");
        }

        assertThat(apply(new ClientChange.Open("greedy", -1, 5 * SECOND)))
                .isEqualTo(ClaimRefusal.LIMIT);
        assertThat(MetadataQuota.CLIENTS.used(state.view(), nowMicros)).isEqualTo(1);
        assertThat(open("shop")).isPositive();
    }

    @Test
    void allClientsTogetherLeaveTheLocksOfNodes() {
        List.of("a", "b", "c", "d", "e").forEach(this::fill);
        NodeBoot boot = new NodeBoot(n(1), 0);
        apply(new RegistryChange.KeepSession(boot, SECOND));

        assertThat(table().usage().bytes()).isLessThanOrEqualTo(ClientTable.BYTES_MAX);
        assertThat(apply(new RegistryChange.Put(new RegistryKey("lock", "x", "m"), LARGE, boot, 0)))
                .isNull();
        assertThat(apply(new Hold("", "a long name", "holder", 0, 1, nowMicros))).isNull();
    }

    @Test
    void oneEntryRemovesAllThatHasExpiredAndNothingElse() {
        apply(claim(open("shop"), 1));
        apply(claim(open("shop"), 1));
        nowMicros += 4 * SECOND;
        long live = open("shop");
        assertThat(ClientRules.expired(state.view(), nowMicros)).isEmpty();
        nowMicros += SECOND;

        expire();

        assertThat(table().sessions()).extracting(ClaimSession::id).containsExactly(live);
        assertThat(table().claims()).isEmpty();
        assertThat(table().usage()).isEqualTo(new ClientTable.Usage(1, 0));
    }

    @Test
    void aLateKeepNeitherShortensNorRevivesATimedLock() {
        apply(hold("a", 0, 5));
        apply(hold("a", 2, 20));

        assertThat(apply(hold("a", 1, 0))).isNull();
        nowMicros += 19 * SECOND;
        assertThat(apply(hold("b", 0, 5))).isEqualTo(ClaimRefusal.HELD);
        nowMicros += SECOND;
        assertThat(apply(hold("a", 3, 20))).isEqualTo(ClaimRefusal.ENDED);
        assertThat(apply(hold("b", 0, 5))).isNull();
        assertThat(table().hold("job", "b").token())
                .isGreaterThan(table().hold("job", "a").token());
    }

    @Test
    void aLateHoldDoesNotTakeAReleasedLockAgain() {
        Hold first = hold("a", 0, 500);
        apply(first);
        apply(hold("a", 1, 0));
        assertThat(apply(hold("a", 1, 0))).as("the release, repeated").isNull();

        assertThat(apply(first)).isEqualTo(ClaimRefusal.ENDED);
        nowMicros += TimedHold.KEPT_MICROS;
        expire();
        assertThat(apply(first)).isEqualTo(ClaimRefusal.LATE);
        assertThat(table()).isEqualTo(ClientTable.EMPTY);
    }

    @Test
    void anOldTimestampDoesNotShortenATimedLock() {
        apply(new Hold("shop", "job", "a", 0, 5 * SECOND, nowMicros + 60 * SECOND));

        assertThat(table().hold("job", "a").endsAtMicros()).isEqualTo(nowMicros + 65 * SECOND);
    }

    @Test
    void aRecoveryEndsAllSessionsAndRepeatsNoLostId() {
        state = new MetadataState(clusterAtLatestVersion());
        open("shop");
        MetadataState survivor = state;
        nowMicros += SECOND;
        long lost = open("shop");

        state = survivor;
        nowMicros -= SECOND;
        IssuedNumbers.skipping(state.view(), nowMicros).forEach(this::apply);
        ClientRules.afterLoss(state.view()).forEach(this::apply);

        assertThat(table().sessions()).isEmpty();
        assertThat(open("shop")).isGreaterThan(lost);
    }

    @Test
    void aBackupHasNoSessionsAndALaterClusterRepeatsNoId() {
        MetadataState empty = state;
        open("shop");
        long old = open("shop");
        assertThat(SavedMetadata.of(state.view()).isUsed()).isFalse();

        state = empty;
        nowMicros += SECOND;

        assertThat(open("shop")).isGreaterThan(old);
    }

    private static MetadataView clusterAtLatestVersion() {
        NodeInfo node = Samples.node(1).withWire(new VersionRange(1, ClusterVersion.LATEST));
        return Samples.applied(
                        MetadataState.EMPTY, Founding.batch(Samples.CLUSTER, List.of(node), 1, 1))
                .view();
    }

    private void raiseTo(int version) {
        for (int id = 1; id <= 3; id++) {
            apply(
                    new TopologyChange.Rejoin(
                            Samples.node(id)
                                    .withIncarnation(1)
                                    .withWire(new VersionRange(1, version))));
        }
        apply(new MetadataEntry.ClusterVersionBump(state.view().version(), version));
    }

    /// Rule C9: otherwise finished jobs would use up the locks of their user.
    @Test
    void endedTimedLocksMakeRoomAndNoCopyOfThemReturns() {
        raiseTo(ClusterVersion.V6);
        String name = "n".repeat(250);
        Hold first = new Hold("shop", name, "first", 0, 3_600 * SECOND, nowMicros);
        apply(hold("live", 0, 3_600));
        for (int i = 0; i < 6_000; i++) {
            Hold take =
                    i == 0 ? first : new Hold("shop", name, "h" + i, 0, 3_600 * SECOND, nowMicros);
            nowMicros += 1_000;
            assertThat(apply(take)).isNull();
            apply(new Hold("shop", name, take.holder(), 1, 0, nowMicros));
        }

        assertThat(MetadataQuota.CLIENTS.used(state.view(), nowMicros)).isLessThan(0.01);
        assertThat(table().hold("job", "live")).isNotNull();
        assertThat(table().hold(name, "first")).isNull();
        assertThat(apply(first)).isEqualTo(ClaimRefusal.LATE);
        long session = open("shop");
        for (int number = 1; number <= 30; number++) {
            assertThat(apply(claim("shop", session, number, LARGE))).isNull();
        }
    }

    @Test
    void timedLocksThatAreHeldDoNotMakeRoom() {
        raiseTo(ClusterVersion.V6);
        String holder = "h".repeat(250);
        ClaimRefusal refusal = null;
        for (int i = 0; i < 6_000 && refusal == null; i++) {
            nowMicros += 1_000;
            refusal = apply(new Hold("shop", "n" + i, holder, 0, 3_600 * SECOND, nowMicros));
        }

        assertThat(refusal).isEqualTo(ClaimRefusal.LIMIT);
        assertThat(table().hold("n0", holder)).isNotNull();
    }

    @Test
    void anAbandonedRequestDoesNotTakeItsLockLater() {
        raiseTo(ClusterVersion.V6);

        apply(hold("a", Hold.ABANDON, 0));

        assertThat(apply(hold("a", 0, 3_600))).isEqualTo(ClaimRefusal.ENDED);
        assertThat(apply(hold("b", 0, 3_600))).isNull();
    }

    /// Rule C8: otherwise a refused try would become first unnoticed.
    @Test
    void aTryIsQueuedOnlyIfItIsFirst() {
        raiseTo(ClusterVersion.V6);
        long one = open("shop");
        long other = open("shop");
        MetadataEntry winner = ClientChange.RequireFree.before(claim(one, 1), "report", one, 1);

        assertThat(apply(winner)).isNull();
        assertThat(apply(winner)).as("its copy").isNull();
        assertThat(apply(ClientChange.RequireFree.before(claim(other, 1), "report", other, 1)))
                .isEqualTo(ClaimRefusal.HELD);
        assertThat(table().claimCount()).isEqualTo(1);
    }

    /// Rule C15. The entries of an earlier version keep their results.
    @ParameterizedTest
    @CsvSource({"7,", "8,HELD"})
    void aNameHasEitherClaimsOrATimedLock(int version, @Nullable ClaimRefusal refusal) {
        raiseTo(version);
        long session = open("shop");
        apply(claim(session, 1));
        assertThat(apply(new Hold("shop", "report", "a", 0, SECOND, nowMicros))).isEqualTo(refusal);

        apply(new ClientChange.Release("shop", session, 1));
        assertThat(apply(new Hold("shop", "report", "a", 0, SECOND, nowMicros))).isNull();
        assertThat(apply(ClientChange.RequireFree.before(claim(session, 2), "report", session, 2)))
                .isEqualTo(refusal);
    }

    @Test
    void theEndOfATimedLockNeedsAnEntryOnlyIfAClaimWaitsForIt() {
        raiseTo(ClusterVersion.V8);
        apply(new Hold("shop", "report", "a", 0, SECOND, nowMicros));
        assertThat(ClientRules.expired(state.view(), nowMicros + 2 * SECOND)).isEmpty();

        apply(claim(open("shop"), 1));
        assertThat(ClientRules.expired(state.view(), nowMicros)).isEmpty();
        assertThat(ClientRules.expired(state.view(), nowMicros + 2 * SECOND)).hasSize(1);
    }
}
