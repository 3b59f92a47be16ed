package dev.quorate.internal.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.client.resp.RespStream;
import dev.quorate.internal.client.resp.RespValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Steps a client that has the addresses of a source and of its standby (rule C14). The nodes reply
/// at once to logins, and while they are closed.
class ClusterChangeTest {
    private static final long SECOND = 1_000_000_000;

    private final Site west = new Site("west", "ACTIVE", "");
    private final Site east = new Site("east", "STANDBY", "west");
    private final Map<String, Site> sites = new HashMap<>(Map.of("w:1", west, "e:1", east));
    private final Map<Long, Site> open = new HashMap<>();
    private final ArrayDeque<Runnable> automatic = new ArrayDeque<>();
    private final List<CallEnd> ends = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private ClientTime now = new ClientTime(0, 0);
    private ClientCore core = clientOf(1, "w:1", "e:1");

    private static final class Site {
        final String id;
        final List<Sent> served = new ArrayList<>();
        String role;
        String source;
        boolean isUp = true;

        Site(String id, String role, String source) {
            this.id = id;
            this.role = role;
            this.source = source;
        }

        Sent last() {
            return served.getLast();
        }
    }

    private record Sent(long connection, String tag, String text) {}

    private ClientCore clientOf(long seed, String... addresses) {
        ClientSettings settings = new ClientSettings(List.of(addresses), List.of(), 15_000);
        return new ClientCore(
                settings, new Sites(), new Random(seed * 7_919), now, ClientObserver.NONE);
    }

    private final class Sites implements ClientNetwork {
        @Override
        public void connect(long connection, String address) {
            Site site = Objects.requireNonNull(sites.get(address));
            if (site.isUp) {
                open.put(connection, site);
            } else {
                automatic.add(() -> core.disconnected(connection, "refused", false));
            }
        }

        @Override
        public void send(long connection, byte[] bytes) {
            Site site = open.get(connection);
            if (site == null) {
                return;
            }
            RespStream stream = new RespStream();
            stream.add(bytes, bytes.length);
            List<String> words =
                    Objects.requireNonNull(stream.next()).items().stream()
                            .map(RespValue::text)
                            .toList();
            String info =
                    "*6\r\n:2\r\n+"
                            + site.id
                            + "\r\n:7\r\n*0\r\n+"
                            + site.role
                            + "\r\n+"
                            + site.source;
            if (!words.get(0).equals("Q.TAG")) {
                automatic.add(
                        () -> receive(connection, words.get(0).equals("HELLO") ? "%0" : info));
                return;
            }
            Sent sent =
                    new Sent(
                            connection,
                            words.get(1),
                            String.join(" ", words.subList(2, words.size())));
            if (sent.text.startsWith("Q.INFO")) {
                automatic.add(() -> push(sent, info));
            } else if (!ClusterMap.isClosedRole(site.role)) {
                site.served.add(sent);
            } else {
                automatic.add(() -> push(sent, "-" + site.role + " closed"));
            }
        }

        @Override
        public void close(long connection) {
            open.remove(connection);
        }
    }

    private void receive(long connection, String reply) {
        byte[] bytes = (reply + "\r\n").getBytes(UTF_8);
        core.received(connection, bytes, bytes.length);
    }

    private void push(Sent command, String reply) {
        receive(command.connection, ">3\r\n+q.reply\r\n:" + command.tag + "\r\n" + reply);
    }

    /// Runs an input, and lets two seconds pass.
    private void step(Runnable input) {
        automatic.add(input);
        for (int round = 0; round < 200; round++) {
            while (!automatic.isEmpty()) {
                core.step(now, automatic.remove());
            }
            now = now.plusMillis(10);
            automatic.add(() -> {});
        }
    }

    private void reply(Site site, String reply) {
        Sent command = site.last();
        step(() -> push(command, reply));
    }

    private void write(String key) {
        ClientCommand write =
                ClientCommand.onKey(ClientCommand.Kind.WRITE, "Q.WRITE", "t", key, "Add", "{}");
        step(() -> core.call(write, 60 * SECOND, ends::add));
    }

    private void stop(Site site) {
        site.isUp = false;
        List<Long> lost = open.keySet().stream().filter(id -> site.equals(open.get(id))).toList();
        step(() -> lost.forEach(id -> core.disconnected(id, "reset", false)));
    }

    private void handOver() {
        west.role = "HANDED_OVER";
        east.role = "ACTIVE";
    }

    private static Predicate<Sent> beginning(String text) {
        return sent -> sent.text.startsWith(text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewClientReachesTheOpenClusterWhicheverRepliesFirst(boolean isPromoted) {
        if (isPromoted) {
            handOver();
        }
        for (int seed = 0; seed < 8; seed++) {
            open.clear();
            core =
                    seed % 2 == 0
                            ? clientOf(seed / 2, "w:1", "e:1")
                            : clientOf(seed / 2, "e:1", "w:1");
            write("k");
            reply(isPromoted ? east : west, "+1");
        }

        assertThat(ends).hasSize(8).allMatch(CallEnd.Replied.class::isInstance);
    }

    @Test
    void aNewClientPrefersTheClusterInUseToOneThatDoesNotFollowYet() {
        east.role = "NEW";
        east.source = "";
        for (int seed = 0; seed < 8; seed++) {
            open.clear();
            core = clientOf(seed, "w:1", "e:1");
            write("k");
            assertThat(east.served).isEmpty();
            reply(west, "+1");
        }
        assertThat(ends).hasSize(8).allMatch(CallEnd.Replied.class::isInstance);

        west.isUp = false;
        open.clear();
        core = clientOf(1, "w:1", "e:1");
        write("k");
        assertThat(east.served).as("a new cluster alone is used").hasSize(1);
    }

    @Test
    void callsAreRefusedWhileBothAreClosedAndServedAfterThePromotion() {
        write("a");
        reply(west, "+1");
        west.role = "HANDED_OVER";
        write("b");
        assertThat(ends.get(1)).isEqualTo(new CallEnd.NotApplied("HANDED_OVER", "closed"));

        handOver();
        write("c");
        reply(east, "+2");

        assertThat(ends.get(2)).isInstanceOf(CallEnd.Replied.class);
        assertThat(open.values()).containsOnly(east);
    }

    @Test
    void aWriteWithAnUnknownOutcomeIsNotSentToThePromotedCluster() {
        write("doubted");
        stop(west);
        write("unsent");
        assertThat(ends).as("a standby that is closed ends no call").isEmpty();

        east.role = "ACTIVE";
        step(() -> {});

        assertThat(ends).singleElement().isInstanceOf(CallEnd.InDoubt.class);
        assertThat(east.served).singleElement().matches(beginning("Q.WRITE t unsent"));
    }

    @Test
    void aWriteInFlightIsNotSentToThePromotedCluster() {
        write("a");
        handOver();
        write("b");

        assertThat(ends).singleElement().isInstanceOf(CallEnd.InDoubt.class);
        assertThat(east.served).singleElement().matches(beginning("Q.WRITE t b"));
    }

    @Test
    void aClientFollowsAProxyToThePromotedCluster() {
        core = clientOf(1, "w:1");
        write("a");
        reply(west, "+1");

        handOver();
        sites.put("w:1", east);
        write("b");

        assertThat(east.served).singleElement().matches(beginning("Q.WRITE t b"));
    }

    @Test
    void aClientGoesNeitherToAnUnrelatedClusterNorBack() {
        core = clientOf(1, "w:1");
        write("a");
        reply(west, "+1");
        handOver();
        sites.put("w:1", east);
        east.source = "north";
        write("b");
        assertThat(east.served).isEmpty();

        east.source = "west";
        write("c");
        reply(east, "+2");
        west.role = "ACTIVE";
        sites.put("w:1", west);
        stop(east);
        write("d");

        assertThat(west.served).hasSize(1);
    }

    @Test
    void aStandbyThatFollowsNothingYetBindsNoClient() {
        east.source = "";
        for (int seed = 0; seed < 8; seed++) {
            open.clear();
            core = clientOf(seed, "w:1", "e:1");
            write("k");
            reply(west, "+1");
        }

        assertThat(ends).hasSize(8).allMatch(CallEnd.Replied.class::isInstance);
    }

    @Test
    void aClientReturnsToASourceThatHasTakenOverFromItsStandby() {
        write("a");
        reply(west, "+1");
        handOver();
        write("b");
        reply(east, "+2");
        stop(east);

        west.role = "ACTIVE";
        west.source = "east";
        write("c");

        assertThat(west.last()).matches(beginning("Q.WRITE t c"));
    }

    @Test
    void locksAreLostAndTheirSessionIsNotNamedInThePromotedCluster() {
        SessionClaim.Spec spec =
                new SessionClaim.Spec(SessionClaim.Kind.LOCK, "x", "", 60 * SECOND, 60 * SECOND);
        step(() -> core.claim(spec, new Claims()));
        reply(west, "*2\r\n:9\r\n:60000");
        reply(west, "*2\r\n:41\r\n:1");

        handOver();
        write("a");

        assertThat(events).containsExactly("given", "lost");
        assertThat(east.served).allMatch(beginning("Q.WRITE"));
    }

    @Test
    void aFollowerContinuesWithoutTheVersionOfTheFormerCluster() {
        List<VersionPoll> poll = new ArrayList<>();
        VersionPoll.Listener listener =
                new VersionPoll.Listener() {
                    @Override
                    public void changed(RespValue value) {
                        events.add(value.text());
                        automatic.add(() -> poll.get(0).poll());
                    }

                    @Override
                    public void ended(CallEnd.NotApplied cause) {
                        events.add(cause.code());
                    }
                };
        step(() -> poll.add(core.follow(List.of("Q.SETTINGS", ""), 60 * SECOND, listener)));
        west.role = "HANDED_OVER";
        reply(west, "*2\r\n:5\r\n+old");

        handOver();
        step(() -> {});
        step(() -> {});
        assertThat(east.last().text).doesNotContain("AFTER 5 ");
        reply(east, "*2\r\n:5\r\n+new");

        assertThat(events).containsExactly("old", "new");
    }

    private final class Claims implements SessionClaim.Listener {
        @Override
        public void given(long token) {
            events.add("given");
        }

        @Override
        public void first() {}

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
}
