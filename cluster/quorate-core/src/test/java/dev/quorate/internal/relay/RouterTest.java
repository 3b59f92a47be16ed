package dev.quorate.internal.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The router of n1, whose peer n2 is reached directly or through n3 or n4.
class RouterTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId N4 = new NodeId(4);

    private final List<String> events = new ArrayList<>();
    private final List<NodeId> probed = new ArrayList<>();
    private final List<RouteProbe> probes = new ArrayList<>();
    private final Router router = new Router(N1, 7, new RecordingPort());
    private long now = -1_000_000_000L;
    private boolean isAdmitted = true;

    private final class RecordingPort implements Router.Port {
        @Override
        public void send(NodeId hop, RouteProbe probe) {
            probed.add(hop);
            probes.add(probe);
        }

        @Override
        public void closeLink(NodeId peer, String cause) {
            events.add("close " + peer);
        }

        @Override
        public void route(NodeId peer, @Nullable NodeId hop) {
            events.add(peer + " by " + hop);
        }

        @Override
        public void up(NodeId peer) {
            events.add("up " + peer);
        }

        @Override
        public void down(NodeId peer, String cause) {
            events.add("down " + peer);
        }

        @Override
        public Bytes hello() {
            return Bytes.EMPTY;
        }

        @Override
        public boolean admits(RouteProbe probe) {
            return isAdmitted;
        }
    }

    RouterTest() {
        for (NodeId peer : List.of(N2, N3, N4)) {
            router.add(now, peer);
            router.linkUp(now, peer);
        }
        clear();
    }

    private void clear() {
        events.clear();
        probed.clear();
        probes.clear();
    }

    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= Router.TICK_NANOS) {
            now += Router.TICK_NANOS;
            router.tick(now);
        }
    }

    private void answer(NodeId relay) {
        answer(relay, 1, 0, 0);
    }

    private void answer(NodeId relay, long bootEpoch, long generation, long losses) {
        router.received(
                now,
                relay,
                new RouteProbe(true, N2, N1, bootEpoch, generation, now, losses, Bytes.EMPTY));
    }

    private void silence() {
        router.pinged(now, N2);
        pass(Router.SILENCE_NANOS);
    }

    private void answerTwice(NodeId relay) {
        answer(relay);
        pass(Router.TICK_NANOS);
        answer(relay);
    }

    private void relayThroughN3() {
        silence();
        answerTwice(N3);
        clear();
    }

    @Test
    void nothingIsSentWhileTheLinksAnswer() {
        router.pinged(now, N2);
        pass(Router.SILENCE_NANOS - Router.TICK_NANOS);
        router.echoed(now, N2);
        pass(Router.GIVE_UP_NANOS);

        assertThat(probes).isEmpty();
    }

    @Test
    void aSilentLinkIsClosedAndReplacedByARelay() {
        silence();
        assertThat(probed).containsExactlyInAnyOrder(N3, N4);

        answerTwice(N3);

        assertThat(events).containsExactly("close n2", "n2 by n3", "down n2", "up n2");
        assertThat(probes.getLast().generation()).isPositive();
    }

    @Test
    void aPeerThatAnswersOldProbesAfterAPauseKeepsItsLink() {
        silence();
        answer(N3);
        answer(N3);
        router.echoed(now, N2);
        pass(Router.TICK_NANOS);
        answer(N3);

        assertThat(events).isEmpty();
    }

    @Test
    void aLinkReplacesItsRelayWithoutLossOnceItHasWorkedForAWhile() {
        relayThroughN3();
        router.linkUp(now, N2);
        for (long left = Router.RETURN_NANOS; left > 0; left -= Router.TICK_NANOS) {
            assertThat(events).isEmpty();
            answer(N3);
            pass(Router.TICK_NANOS);
        }

        assertThat(events).containsExactly("n2 by n2");
    }

    @Test
    void aSilentRelayIsReplacedOrGivenUp() {
        relayThroughN3();
        pass(Router.SILENCE_NANOS);
        answerTwice(N4);
        assertThat(events).containsExactly("n2 by n4", "down n2", "up n2");
        clear();

        pass(Router.GIVE_UP_NANOS);

        assertThat(events).containsExactly("n2 by null", "down n2");
    }

    @Test
    void aRouteEndsWithTheLinkToItsRelay() {
        relayThroughN3();

        router.linkDown(now, N3, "closed");

        assertThat(events).containsExactly("n2 by null", "down n2", "n3 by null", "down n3");
    }

    @Test
    void eachLossOnTheRouteIsReportedOnce() {
        relayThroughN3();
        // by the relay, by the peer, and by the peer's restart
        for (long[] loss : new long[][] {{1, 0, 1}, {1, 1, 1}, {2, 0, 1}}) {
            answer(N3, loss[0], loss[1], loss[2]);
            answer(N3, loss[0], loss[1], loss[2]);

            assertThat(events)
                    .filteredOn(event -> !event.contains("by"))
                    .containsExactly("down n2", "up n2");
            clear();
        }
    }

    @Test
    void aRelayReportsItsLossesAndForwardsOnlyOneHop() {
        RouteProbe probe = new RouteProbe(false, N3, N2, 1, 0, 0, 0, Bytes.EMPTY);
        router.dropped(N2);
        router.linkDown(now, N2, "closed");
        router.linkUp(now, N2);

        router.received(now, N4, probe);
        router.received(now, N3, probe);

        assertThat(probes).containsExactly(probe.withRelayLosses(2));
        relayThroughN3();
        assertThat(router.forwards(N4, N4, N2)).isFalse();
    }

    @Test
    void framesAreAcceptedOnlyFromTheLatestAdmittedBootOfAPeer() {
        isAdmitted = false;
        answer(N3, 2, 0, 0);
        assertThat(router.accepts(N2, 2)).isFalse();

        isAdmitted = true;
        answer(N3, 2, 0, 0);
        answer(N3, 1, 0, 0);
        assertThat(router.accepts(N2, 2)).isTrue();
        assertThat(router.accepts(N2, 1)).isFalse();
    }

    @Test
    void aRemovedPeerLosesItsRoute() {
        relayThroughN3();

        router.remove(now, N2, "removed");

        assertThat(events).containsExactly("n2 by null", "down n2");
        assertThat(router.accepts(N2, 1)).isFalse();
        assertThat(router.forwards(N2, N2, N3)).isFalse();
    }

    @Test
    void theSearchForADeadPeerIsBoundedAndTriesAllRelays() {
        for (int id = 5; id <= 13; id++) {
            router.add(now, new NodeId(id));
            router.linkUp(now, new NodeId(id));
        }
        silence();
        pass(2 * Router.GIVE_UP_NANOS);
        clear();

        pass(4 * Router.SILENCE_NANOS);

        assertThat(probed).hasSize(4 * Router.CANDIDATES_MAX);
        assertThat(probed.stream().distinct()).hasSize(11);
    }
}
