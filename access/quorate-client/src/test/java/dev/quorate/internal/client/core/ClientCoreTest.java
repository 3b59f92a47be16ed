package dev.quorate.internal.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.client.resp.RespStream;
import dev.quorate.internal.client.resp.RespValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Steps one client, and plays its nodes by hand. Those reply to logins and `Q.INFO` at once.
class ClientCoreTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LOG_MICROS = 7_000_000_000L;

    private final List<Sent> sent = new ArrayList<>();
    private final Map<Long, String> open = new TreeMap<>();
    private final ArrayDeque<Runnable> automatic = new ArrayDeque<>();
    private final List<CallEnd> ends = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final Set<String> silent = new HashSet<>();
    private String hello = "%0\r\n";
    private String cluster = "c1";
    private int protocol = 2;
    private long logMicros = LOG_MICROS;
    private String slots = "*0\r\n";
    private ClientTime now = new ClientTime(Long.MAX_VALUE - SECOND, 5);
    private ClientCore core = clientOf("a:1", "b:1");

    private ClientCore clientOf(String... addresses) {
        return new ClientCore(
                new ClientSettings(List.of(addresses), List.of(), 15_000),
                new Nodes(),
                new Random(1),
                now,
                ClientObserver.NONE);
    }

    private record Sent(long connection, String address, String tag, List<String> words) {
        String text() {
            return String.join(" ", words);
        }
    }

    private final class Nodes implements ClientNetwork {
        @Override
        public void connect(long connection, String address) {
            open.put(connection, address);
        }

        @Override
        public void send(long connection, byte[] bytes) {
            RespStream stream = new RespStream();
            stream.add(bytes, bytes.length);
            List<String> words = stream.next().items().stream().map(RespValue::text).toList();
            String info =
                    "*4\r\n:" + protocol + "\r\n+" + cluster + "\r\n:" + logMicros + "\r\n" + slots;
            if (words.get(0).equals("Q.TAG") && !words.get(2).equals("Q.INFO")) {
                sent.add(
                        new Sent(
                                connection,
                                open.get(connection),
                                words.get(1),
                                words.subList(2, words.size())));
            } else if (!silent.contains(open.get(connection))) {
                String reply =
                        words.get(0).equals("Q.INFO")
                                ? info
                                : words.size() == 2 ? hello : push(words.get(1), info);
                automatic.add(() -> receive(connection, reply));
            }
        }

        @Override
        public void close(long connection) {
            open.remove(connection);
        }
    }

    private final class Events implements SessionClaim.Listener {
        @Override
        public void given(long token) {
            events.add("given " + token);
        }

        @Override
        public void first() {
            events.add("first");
        }

        @Override
        public void lost() {
            events.add("lost");
        }

        @Override
        public void missed() {
            events.add("missed");
        }

        @Override
        public void failed(CallEnd.NotApplied cause) {
            events.add(cause.code());
        }
    }

    private static String push(String tag, String reply) {
        return ">3\r\n+q.reply\r\n:" + tag + "\r\n" + reply;
    }

    private void receive(long connection, String reply) {
        byte[] bytes = reply.getBytes(UTF_8);
        core.received(connection, bytes, bytes.length);
    }

    private void step(Runnable input) {
        core.step(now, input);
        while (!automatic.isEmpty()) {
            core.step(now, automatic.remove());
        }
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            now = now.plusMillis(10);
            step(() -> {});
        }
    }

    private Sent last() {
        return sent.getLast();
    }

    private void reply(Sent command, String reply) {
        step(() -> receive(command.connection(), push(command.tag(), reply + "\r\n")));
    }

    private void write(String key) {
        step(() ->
                core.call(
                        ClientCommand.onKey(
                                ClientCommand.Kind.WRITE, "Q.WRITE", "t", key, "Add", "{}"),
                        10 * SECOND,
                        ends::add));
    }

    private SessionClaim lock(long waitNanos) {
        List<SessionClaim> claim = new ArrayList<>();
        step(() ->
                claim.add(
                        core.claim(
                                new SessionClaim.Spec(
                                        SessionClaim.Kind.LOCK, "x", "", waitNanos, 10 * SECOND),
                                new Events())));
        if (last().text().startsWith("Q.SESSION OPEN")) {
            reply(last(), "*2\r\n:9\r\n:15000");
        }
        return claim.get(0);
    }

    private SessionClaim heldLock() {
        SessionClaim claim = lock(60 * SECOND);
        reply(last(), "*2\r\n:41\r\n:1");
        assertThat(events).containsExactly("given 41", "first");
        return claim;
    }

    @Test
    void aWriteIsResentToAnotherNodeWithTheSameIdAndAnExpiryInLogTime() {
        write("k");
        Sent first = last();
        assertThat(first.words().get(8)).isEqualTo(Long.toString(LOG_MICROS + 15_000_000));
        step(() -> core.disconnected(first.connection(), "reset", false));
        pass(20);
        assertThat(last().address()).isNotEqualTo(first.address());
        assertThat(last().words().subList(0, 9)).isEqualTo(first.words().subList(0, 9));
        reply(last(), "+5");
        assertThat(ends).singleElement().isInstanceOf(CallEnd.Replied.class);
    }

    @Test
    void aWriteIsRejectedOnlyIfEveryAttemptWas() {
        for (String first : List.of("-TRYAGAIN no leader", "-UNKNOWN link broke")) {
            write("k");
            reply(last(), first);
            pass(20);
            reply(last(), "-INVALID EXPIRED too late");
        }
        assertThat(ends.get(0)).isEqualTo(new CallEnd.NotApplied("INVALID", "EXPIRED too late"));
        assertThat(ends.get(1)).isInstanceOf(CallEnd.InDoubt.class);
    }

    @Test
    void anExpiryFromANodeWithAWrongClockIsReplaced() {
        // a further connection would ask for the time anyway
        core = clientOf("a:1");
        logMicros = LOG_MICROS + 3_600_000_000L;
        write("k");
        Sent first = last();
        logMicros = LOG_MICROS;

        reply(first, "-INVALID MALFORMED the expiry of the id is more than five minutes ahead");
        pass(100);

        assertThat(Long.parseLong(last().words().get(8)))
                .isBetween(LOG_MICROS, LOG_MICROS + 15_000_000);
        reply(last(), "+5");

        assertThat(ends).singleElement().isInstanceOf(CallEnd.Replied.class);
    }

    @Test
    void aWriteInDoubtKeepsItsIdWhenANodeWithAWrongClockRefusesIt() {
        write("k");
        Sent first = last();
        reply(first, "-UNKNOWN link broke");
        pass(100);

        reply(last(), "-INVALID EXPIRED the expiry of the id has passed");
        pass(100);

        assertThat(sent).hasSize(3);
        assertThat(last().address()).isNotEqualTo(sent.get(1).address());
        assertThat(last().words().subList(0, 9)).isEqualTo(first.words().subList(0, 9));
        assertThat(ends).isEmpty();
    }

    @Test
    void aCallWithoutAReplyDelaysNoOtherAndIsUnknownAtItsDeadline() {
        write("stuck");
        write("other");
        reply(last(), "+1");
        assertThat(ends).singleElement().isInstanceOf(CallEnd.Replied.class);
        pass(10_000);
        assertThat(ends.get(1)).isInstanceOf(CallEnd.InDoubt.class);
    }

    @Test
    void aSlowAttemptKeepsTheWholeDeadlineAndIsHedgedOnceOnEachNode() {
        write("k");
        Sent first = last();
        assertThat(first.text()).endsWith("TIMEOUT 9750");
        pass(9_000);
        assertThat(sent).extracting(Sent::address).containsExactlyInAnyOrder("a:1", "b:1");
        reply(first, "+5");
        assertThat(ends).singleElement().isInstanceOf(CallEnd.Replied.class);
    }

    @Test
    void behindALoadBalancerAStuckWriteGetsANewConnection() {
        core = clientOf("a:1");
        step(() ->
                core.call(
                        ClientCommand.of(
                                ClientCommand.Kind.WRITE, "Q.WRITE", "t", "k", "Add", "{}"),
                        60 * SECOND,
                        ends::add));
        Sent first = last();
        pass(16_000);
        assertThat(last().connection()).isNotEqualTo(first.connection());
        assertThat(last().words().subList(0, 9)).isEqualTo(first.words().subList(0, 9));
    }

    @Test
    void aReplyIsReadAsItsOwnAttemptHasAskedForIt() {
        for (int call = 0; call < 2; call++) {
            step(() ->
                    core.call(
                            ClientCommand.of(
                                    ClientCommand.Kind.WRITE,
                                    "Q.CALL",
                                    "Pay",
                                    "{\"from\":\"ada\"}"),
                            10 * SECOND,
                            ends::add));
        }
        pass(1_900);
        reply(sent.get(1), sent.get(1).text().contains("WITHKEY") ? "*2\r\n+5\r\n+ada" : "+5");
        pass(200);
        assertThat(sent.get(0).words()).contains("WITHKEY");
        assertThat(sent.get(2).words()).doesNotContain("WITHKEY");

        reply(sent.get(0), "*2\r\n+6\r\n+ada");

        assertThat(((CallEnd.Replied) ends.get(1)).value().text()).isEqualTo("6");
    }

    @Test
    void aRejectedHedgeSaysNothingAboutTheAttemptInFlight() {
        write("k");
        Sent first = last();
        pass(2_600);
        reply(last(), "-TRYAGAIN no leader");
        pass(600);
        assertThat(sent).hasSize(3);
        assertThat(last().words().subList(0, 9)).isEqualTo(first.words().subList(0, 9));
        reply(last(), "-INVALID EXPIRED too late");
        assertThat(ends).singleElement().isInstanceOf(CallEnd.InDoubt.class);
    }

    @Test
    void aSilentNodeIsGivenUpBeforeTheDeadline() {
        write("k");
        Sent first = last();
        silent.add(first.address());
        pass(3_000);
        assertThat(open).doesNotContainKey(first.connection());
        assertThat(last().address()).isNotEqualTo(first.address());
    }

    @Test
    void commandsGoToTheLeaderOfTheirSlot() {
        assertThat(List.of(ClusterMap.slotOf("123456789"), ClusterMap.slotOf("a{123456789}b")))
                .containsOnly(0x31c3);
        slots = "*1\r\n*3\r\n:12000\r\n:13000\r\n+c:1\r\n";
        write("123456789");
        write("123456789");
        assertThat(last().address()).isEqualTo("c:1");
    }

    @Test
    void aWrongPasswordFailsAtOnceAndSendsNoCommand() {
        hello = "-WRONGPASS invalid username-password pair\r\n";
        write("k");
        assertThat(sent).isEmpty();
        assertThat(((CallEnd.NotApplied) ends.get(0)).code()).isEqualTo("WRONGPASS");
    }

    @Test
    void aWriteIsNotResentToAnotherCluster() {
        write("k");
        cluster = "c2";
        step(() -> List.copyOf(open.keySet()).forEach(id -> core.disconnected(id, "reset", false)));
        pass(2_000);
        assertThat(sent).hasSize(1);
        assertThat(((CallEnd.InDoubt) ends.get(0)).sentence()).contains("belongs to cluster c2");
    }

    @Test
    void aLockIsLostAThirdOfTheLifetimeEarlyCountedFromTheSending() {
        heldLock();
        pass(3_000);
        Sent renewal = last();
        assertThat(renewal.text()).isEqualTo("Q.SESSION RENEW 9");
        write("k");
        assertThat(renewal.connection()).isNotEqualTo(last().connection());
        pass(1_000);
        reply(renewal, ":14000");
        pass(7_990);
        assertThat(events).doesNotContain("lost");
        pass(10);
        assertThat(events).endsWith("lost");
    }

    @Test
    void theWallClockEndsALockOnAMachineThatWasSuspendedAndNoReplyRevivesIt() {
        SessionClaim claim = heldLock();
        pass(3_000);
        now = new ClientTime(now.nanos(), now.wallMillis() + 7_000);
        reply(last(), ":15000");
        assertThat(events).endsWith("lost");
        assertThat(claim.isFirst()).isFalse();
    }

    @Test
    void aWallClockThatWasSetBackDoesNotHideALaterSuspend() {
        heldLock();
        now = new ClientTime(now.nanos(), now.wallMillis() - 3_600_000);
        pass(3_000);
        assertThat(events).doesNotContain("lost");
        now = new ClientTime(now.nanos(), now.wallMillis() + 7_000);
        pass(10);
        assertThat(events).endsWith("lost");
    }

    @Test
    void aRenewalWithoutAReplyIsSentToAnotherNodeAndSkipsTheBatch() {
        heldLock();
        pass(3_000);
        Sent first = last();
        pass(1_500);
        assertThat(last().text()).isEqualTo("Q.SESSION RENEW 9 NOW");
        assertThat(last().address()).isNotEqualTo(first.address());
    }

    @Test
    void aWaiterQueuesAgainInANewSession() {
        lock(60 * SECOND);
        reply(last(), "*2\r\n:41\r\n:0");
        assertThat(last().text()).startsWith("Q.AWAIT 9 1");
        reply(last(), "-ENDED it has expired");
        reply(last(), "*2\r\n:10\r\n:15000");
        assertThat(last().text()).startsWith("Q.CLAIM 10 1 LOCK x");
        assertThat(events).isEmpty();
    }

    @Test
    void aMissedLockIsReleasedAndAReleaseThatIsRefusedEndsTheRenewals() {
        lock(0);
        reply(last(), "*2\r\n:41\r\n:0");
        assertThat(events).containsExactly("missed");
        assertThat(last().text()).isEqualTo("Q.RELEASE 9 1");
        reply(last(), "-NOPERM no right");
        pass(5_000);
        assertThat(last().text()).isEqualTo("Q.RELEASE 9 1");
    }

    @Test
    void closingReportsTheLossBeforeTheSessionEnds() {
        heldLock();
        write("k");
        step(() -> core.close(/* releases= */ true, () -> events.add("closed")));
        assertThat(events).endsWith("lost");
        assertThat(ends).singleElement().isInstanceOf(CallEnd.InDoubt.class);
        assertThat(last().text()).isEqualTo("Q.SESSION CLOSE 9");
        reply(last(), "+OK");
        assertThat(events).endsWith("closed");
        assertThat(open).isEmpty();
        write("k");
        lock(0);
        assertThat(ends).endsWith(ClientCore.CLOSED);
        assertThat(events).endsWith("CLOSED");
    }

    private List<Sent> sent(String command) {
        return sent.stream().filter(one -> one.words().get(0).equals(command)).toList();
    }

    @Test
    void resultsAreAcknowledgedUpToTheOldestOpenWriteAndASlowOneEndsItsSeries() {
        String large = "+" + "x".repeat(300_000);
        List.of("a", "slow", "b").forEach(this::write);
        List<Sent> writes = sent("Q.WRITE");
        String series = writes.get(0).words().get(6);

        reply(writes.get(2), "+1");
        reply(writes.get(0), large);
        assertThat(last().text()).isEqualTo("Q.ACK " + series + " 1");
        reply(last(), "+OK");

        pass(1_100);
        write("c");
        assertThat(last().words().get(6)).isNotEqualTo(series);
        reply(writes.get(1), "+1");
        pass(200);
        assertThat(last().text()).isEqualTo("Q.ACK " + series + " 3");
    }

    @Test
    void aWriteKeepsItsNumberOnlyWhileAnAttemptMayBeApplied() {
        write("k");
        for (String error : List.of("-TRYAGAIN full", "-UNKNOWN link broke", "-TRYAGAIN full")) {
            reply(last(), error);
            pass(100);
        }

        assertThat(sent("Q.WRITE"))
                .extracting(one -> one.words().get(7))
                .containsExactly("1", "2", "2", "2");
    }

    @Test
    void aTryThatMayHaveALateCopyIsReleased() {
        lock(0);
        assertThat(last().text()).isEqualTo("Q.TRY 9 1 x");
        reply(last(), "_");
        lock(0);
        reply(last(), "-UNKNOWN no reply");
        pass(20);
        reply(last(), "_");

        assertThat(events).containsExactly("missed", "missed");
        assertThat(sent("Q.RELEASE")).extracting(Sent::text).containsExactly("Q.RELEASE 9 2");
    }

    @Test
    void aUserWhoMayOnlyClaimStillTries() {
        lock(0);

        reply(last(), "-NOPERM no right to run q.try");

        assertThat(last().text()).startsWith("Q.CLAIM 9 2 LOCK x");
    }

    @Test
    void aBacklogOfOneKeyWaitsInTheClientAndHoldsUpNoOtherKey() {
        IntStream.range(0, 5_000).forEach(_ -> write("hot"));
        write("other");
        assertThat(sent).hasSize(KeyWindows.WRITES_MAX + 1);
        assertThat(last().words()).contains("other");

        reply(sent.getFirst(), "+1");
        assertThat(sent).hasSize(KeyWindows.WRITES_MAX + 2);

        pass(12_000);
        assertThat(ends)
                .hasSize(5_001)
                .filteredOn(CallEnd.NotApplied.class::isInstance)
                .hasSizeGreaterThan(4_000);
        write("hot");
        pass(1_500);
        assertThat(last().words()).contains("hot");
    }

    @Test
    void readsThatWaitOnOneKeyLeaveRoomForOtherKeysAndMessages() {
        IntStream.range(0, 5_000).forEach(_ -> read("hot", "Await"));
        read("other", "Await");
        read("hot", "Get");
        pass(1_000);

        assertThat(sent).hasSize(KeyWindows.READS_MAX + 2);
    }

    private void read(String key, String message) {
        step(() ->
                core.call(
                        ClientCommand.onKey(
                                ClientCommand.Kind.READ, "Q.READ", "t", key, message, "{}"),
                        10 * SECOND,
                        ends::add));
    }

    @Test
    void aHolderHasOneConnectionAndWaitsTakeNoRoomFromCalls() {
        heldLock();
        assertThat(open).hasSize(1);

        step(() -> {
            for (int i = 0; i < 5_000; i++) {
                core.call(
                        ClientCommand.of(ClientCommand.Kind.WAIT, "Q.CHANGES"),
                        60 * SECOND,
                        ends::add);
            }
        });
        write("k");

        assertThat(sent("Q.CHANGES"))
                .hasSize(5_000)
                .noneMatch(one -> one.connection() == last().connection());
        assertThat(last().text()).startsWith("Q.WRITE");
    }

    /// Rule C10: otherwise a successor would begin beside a holder that has not stopped.
    @Test
    void theEndWaitsForReleasesOfTimedLocksAndMayLeaveTheSession() {
        heldLock();
        step(() -> core.timedHolder("job").take(1_000, 10 * SECOND, ends::add));

        step(() -> core.close(/* releases= */ false, () -> events.add("closed")));

        assertThat(last().text()).matches("Q.KEEP job .* " + Long.MAX_VALUE + " 0");
        assertThat(events).doesNotContain("closed");
        reply(last(), ":0");
        assertThat(events).endsWith("closed");
        assertThat(sent("Q.SESSION")).noneMatch(one -> one.text().contains("CLOSE"));
    }

    @Test
    void eachAttemptForATimedLockExpiresByTheLatestLogTime() {
        step(() -> core.timedHolder("job").take(1_000, 10 * SECOND, ends::add));
        assertThat(last().text()).endsWith(" 1000 EXPIRY " + (LOG_MICROS + 15_000_000));

        logMicros += 600_000_000;
        reply(last(), "-TRYAGAIN the request has arrived after its expiry");
        pass(100);

        assertThat(Long.parseLong(last().words().get(5)) - logMicros)
                .isBetween(15_000_000L, 15_100_000L);
    }

    private void pay(String from) {
        step(() ->
                core.call(
                        ClientCommand.of(
                                ClientCommand.Kind.WRITE,
                                "Q.CALL",
                                "Pay",
                                "{\"from\":\"" + from + "\"}"),
                        10 * SECOND,
                        ends::add));
    }

    @Test
    void aProcedureGoesToTheLeaderOfItsKeyOnceANodeHasNamedOne() {
        slots = "*1\r\n*3\r\n:0\r\n:16383\r\n+c:1\r\n";
        pay("ada");
        assertThat(last().words()).contains("WITHKEY");
        reply(last(), "*2\r\n+7\r\n+ada");
        assertThat(((CallEnd.Replied) ends.get(0)).value().text()).isEqualTo("7");
        pay("bob"); // opens the connection
        pay("eve");
        assertThat(last().address()).isEqualTo("c:1");
        assertThat(last().words()).doesNotContain("WITHKEY");
    }

    @Test
    void aBacklogOfOneKeyHoldsUpNoOtherCallOfItsProcedure() {
        protocol = 3;
        IntStream.range(0, 5_000).forEach(_ -> pay("hot"));
        pay("other");

        for (int i = 0; i < sent.size(); i++) {
            if (sent.get(i).words().contains("YIELD") && sent.get(i).text().contains("hot")) {
                reply(sent.get(i), "-BACKLOG 17");
            }
        }

        assertThat(sent)
                .hasSize(5_001 + KeyWindows.YIELDED_MAX)
                .anyMatch(one -> one.text().contains("other"));
        assertThat(ends).isEmpty();
    }

    @Test
    void aNodeWithProtocol1GetsNoCommandAndTheErrorNamesTheRemedy() {
        protocol = 1;
        write("k");
        pass(10_000);

        assertThat(sent).isEmpty();
        assertThat(((CallEnd.NotApplied) ends.get(0)).sentence()).contains("upgrade all nodes");
    }

    @Test
    void theDeadlinesOfAFloodPassOverManyStepsAndHoldUpNoRenewal() {
        heldLock();
        int flood = 100 * ClientTimers.DEADLINES_PER_STEP_MAX;
        ClientCommand write =
                ClientCommand.onKey(ClientCommand.Kind.WRITE, "Q.WRITE", "t", "k", "Add", "{}");
        step(() -> IntStream.range(0, flood).forEach(_ -> core.call(write, SECOND, ends::add)));

        now = now.plusMillis(4_000);
        assertThat(core.step(now, () -> {})).isZero();

        assertThat(ends).hasSize(ClientTimers.DEADLINES_PER_STEP_MAX);
        assertThat(last().text()).startsWith("Q.SESSION RENEW");
        int before = sent.size();
        pass(1_000);
        assertThat(ends).hasSize(flood);
        assertThat(sent.subList(before, sent.size()))
                .noneMatch(one -> one.text().startsWith("Q.WRITE"));
    }

    private void follow() {
        VersionPoll[] poll = new VersionPoll[1];
        VersionPoll.Listener listener =
                new VersionPoll.Listener() {
                    @Override
                    public void changed(RespValue value) {
                        events.add(value.text());
                        automatic.add(() -> poll[0].poll());
                    }

                    @Override
                    public void delayed(CallEnd.NotApplied cause) {
                        events.add("delayed");
                    }

                    @Override
                    public void ended(CallEnd.NotApplied cause) {
                        events.add(cause.code());
                    }
                };
        step(() -> poll[0] = core.follow(List.of("Q.MEMBERS", "ELECTION", "x"), SECOND, listener));
    }

    private void watch() {
        ChangeStream.Listener listener =
                new ChangeStream.Listener() {
                    @Override
                    public void changed(List<RespValue> changes, String position) {
                        events.add(position);
                    }

                    @Override
                    public void ended(CallEnd.NotApplied cause) {
                        events.add(cause.code());
                    }
                };
        step(() -> core.watch("t", "k", "0-0", listener));
    }

    /// The nodes close all connections, and refuse new ones for a while.
    private void lockOut(long millis) {
        hello = "-WRONGPASS invalid\r\n";
        List<Long> connections = List.copyOf(open.keySet());
        step(() -> connections.forEach(id -> core.disconnected(id, "reset", false)));
        pass(millis);
        hello = "%0\r\n";
        pass(4_000);
    }

    @Test
    void aFollowerOutlastsAWrongPassword() {
        follow();
        reply(last(), "*2\r\n:1\r\n+a");

        lockOut(100_000);
        reply(last(), "*2\r\n:2\r\n+b");

        assertThat(events).containsExactly("a", "b");
    }

    @Test
    void aWatchOutlastsAWrongPassword() {
        watch();

        lockOut(100_000);
        reply(last(), "*2\r\n+0-7\r\n*0");

        assertThat(events).containsExactly("0-7");
    }

    @Test
    void aFollowerBeginsInAnOutage() {
        silent.addAll(List.of("a:1", "b:1"));
        follow();
        pass(40_000);
        silent.clear();
        pass(12_000);

        reply(last(), "*2\r\n:1\r\n+a");

        assertThat(events).containsExactly("delayed", "a");
    }

    @Test
    void aMissingRightEndsAFollowerOnlyIfItLasts() {
        follow();
        reply(last(), "*2\r\n:1\r\n+a");
        for (int round = 0; round < 40; round++) {
            assertThat(events).hasSize(round < 28 ? 1 : events.size());
            reply(last(), "-NOPERM no right");
            pass(2_100);
        }

        assertThat(events).containsExactly("a", "NOPERM");
    }

    @Test
    void closingTheClientEndsAFollowerThatWaitsForItsRetry() {
        follow();
        reply(last(), "*2\r\n:1\r\n+a");
        reply(last(), "-NOPERM no right");

        step(() -> core.close(true, () -> {}));

        assertThat(events).containsExactly("a", "CLOSED");
    }

    @Test
    void theReleaseOfATimedLockOutlastsAWrongPassword() {
        TimedHolder holder = core.timedHolder("job");
        step(() -> holder.take(3_600_000, SECOND, ends::add));
        reply(last(), "*1\r\n:7");
        hello = "-WRONGPASS invalid\r\n";
        List<Long> connections = List.copyOf(open.keySet());
        step(() -> connections.forEach(id -> core.disconnected(id, "reset", false)));

        step(() -> holder.keepFor(0, ends::add));
        lockOut(5_000);

        assertThat(last().text()).startsWith("Q.KEEP job");
    }
}
