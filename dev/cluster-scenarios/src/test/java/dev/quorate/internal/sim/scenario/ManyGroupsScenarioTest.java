package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.nextLeader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.others;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.api.Outcome.Served;
import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules R12 and R13: what groups on the same nodes may conclude from each other's messages.
///
/// Rule R13: otherwise a group has no leader after a quick restart of its leader's node.
@Tag("full")
class ManyGroupsScenarioTest {
    private static final int GROUPS = 8;

    /// After this time without requests, groups sleep.
    private static final Duration IDLE = SECOND.multipliedBy(6);

    /// R12. All other messages between the two nodes arrive, including heartbeats of other groups.
    /// No read may use these as a confirmation for this group. The histories are checked.
    ///
    /// Rule R12: a healthy node may have voted for another leader in one of its groups.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void heartbeatsOfOtherGroupsDoNotConfirmALeader(long seed) {
        SimConfig config = SimConfig.ordinary(3, 4).withClients(12, Duration.ofMillis(5));
        Simulation sim =
                ScenarioSetup.founded(seed, config)
                        .useProfile(ClientProfile.ORDINARY.withReads(0.7, 0.5))
                        .startClients()
                        .run(SECOND);
        for (int round = 0; round < 4; round++) {
            NodeId old = leader(sim);
            sim.dropMessages(G1, old);
            nextLeader(sim, old);
            sim.run(SECOND.multipliedBy(2)).heal().run(SECOND);
        }
        sim.settle();
        assertThat(sim.served(Served.LEASE)).isPositive();
    }

    @Test
    void aQuickRestartLeavesNoGroupWithoutALeader() {
        // the restarted node may lead again
        expectLeadersAfter(
                true, (sim, node) -> sim.crash(node).run(Duration.ofMillis(5)).restart(node));
    }

    @Test
    void aOneWayCutLeavesNoGroupWithoutALeader() {
        expectLeadersAfter(
                false, (sim, node) -> others(3, node).forEach(other -> sim.cut(node, other)));
        expectLeadersAfter(
                false, (sim, node) -> others(3, node).forEach(other -> sim.cut(other, node)));
    }

    @Test
    void aPauseLeavesNoGroupWithoutALeader() {
        expectLeadersAfter(false, (sim, node) -> sim.pause(node, SECOND.multipliedBy(20)));
        expectLeadersAfter(false, (sim, node) -> sim.suspend(node, SECOND.multipliedBy(20)));
    }

    @Test
    void aGroupHaltedOnItsLeadersNodeGetsAnotherLeader() {
        expectLeadersAfter(
                false,
                (sim, node) -> groups().forEach(group -> sim.sendForgedHeartbeat(group, node)));
    }

    @Test
    void trafficAndTimersDoNotDependOnTheNumberOfIdleGroups() {
        IdleWork few = idleWork(10);
        IdleWork many = idleWork(100);
        assertThat(many.messages()).isPositive().isCloseTo(few.messages(), withinPercentage(5));
        assertThat(many.events()).isPositive().isCloseTo(few.events(), withinPercentage(5));
    }

    private record IdleWork(long messages, long events) {}

    private static IdleWork idleWork(int groups) {
        SimConfig config = SimConfig.ordinary(3, groups);
        Simulation sim = ScenarioSetup.quiet(1, config).run(IDLE);
        long messages = sim.messagesSent();
        long events = sim.report().events();
        Duration time = SECOND.multipliedBy(5);
        sim.run(time);
        // a real node has a few apply lanes, but a simulated one has a lane and a flush timer per
        // group
        long flushTimers = time.dividedBy(config.shell().flushEvery()) * config.nodes() * groups;
        return new IdleWork(
                sim.messagesSent() - messages, sim.report().events() - events - flushTimers);
    }

    private static void expectLeadersAfter(boolean mayLead, BiConsumer<Simulation, NodeId> fault) {
        expectLeadersAfter(SECOND, mayLead, fault);
        expectLeadersAfter(IDLE, mayLead, fault);
    }

    /// R13. Applies a fault to the node that leads the first group, while the groups are awake or
    /// sleep. Without any write, every group must have a leader that a majority follows within ten
    /// election timeouts of 400 to 800 ms.
    private static void expectLeadersAfter(
            Duration idle, boolean mayLead, BiConsumer<Simulation, NodeId> fault) {
        for (long seed = 1; seed <= 3; seed++) {
            Simulation sim = ScenarioSetup.quiet(seed, SimConfig.ordinary(3, GROUPS)).run(idle);
            NodeId node = leader(sim);
            fault.accept(sim, node);
            sim.runUntil(
                    "every group to have an active leader",
                    () -> groups().allMatch(group -> isLed(sim, group, mayLead ? null : node)),
                    Duration.ofSeconds(8));
        }
    }

    private static boolean isLed(Simulation sim, GroupId group, @Nullable NodeId mustNot) {
        return sim.isLed(group) && !sim.leader(group).orElseThrow().equals(mustNot);
    }

    private static Stream<GroupId> groups() {
        return LongStream.rangeClosed(0, GROUPS).mapToObj(GroupId::new);
    }
}
