package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.CommitSeed;
import dev.quorate.sim.Report;
import dev.quorate.sim.Scenario;
import dev.quorate.types.ClusterVersion;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Runs new seeds of every scenario of `quorate sim`. The first seed follows from the commit, so
/// that every machine runs the same ones.
///
/// System properties: `sim.freshSeeds` (the least number of seeds of each scenario) and `sim.base`
/// (the first one).
@Tag("full")
@Tag("always")
class FreshSeedsTest {
    private static final long SEEDS = Long.getLong("sim.freshSeeds", 1);
    private static final long BASE = CommitSeed.base();

    /// A cheap scenario gets as many seeds as fit into so many simulated events.
    private static final long EVENTS = SEEDS * 20_000;

    private static final int FIXED_SEEDS_MAX = 200;

    /// Situations that the scenarios whose labels match a pattern must reach together.
    private record Coverage(String labels, List<String> situations) {
        Coverage(String labels, String... situations) {
            this(labels, List.of(situations));
        }
    }

    private static final List<String> AIMED_FAULTS =
            List.of("crash-at-step", "reopen-at-step", "held-message", "stall", "abandon");
    private static final List<String> CALLS =
            List.of(
                    "transaction",
                    "repeated transaction",
                    "staged transaction",
                    "reading transaction",
                    "write",
                    "read");
    private static final List<Coverage> COVERAGE =
            List.of(
                    new Coverage("storm", AIMED_FAULTS),
                    new Coverage("store-slots", AIMED_FAULTS),
                    new Coverage("entities", AIMED_FAULTS),
                    new Coverage("queries", AIMED_FAULTS),
                    new Coverage("clients", AIMED_FAULTS),
                    new Coverage(
                            "clients-recipes",
                            "repeated keys",
                            "changed settings",
                            "abandoned timed locks"),
                    new Coverage("clients-shares", "writes beyond a share", "refused tries"),
                    new Coverage(
                            "entities",
                            "repeated refusals",
                            "repeated failures",
                            "compared restarts"),
                    new Coverage("effects-slot", "transactions without locks", "detached calls"),
                    new Coverage(
                            "effects(-upgrade)?",
                            "refusals",
                            "failures",
                            "hung calls",
                            "transactions",
                            "timers",
                            "detached calls",
                            "new fields"),
                    new Coverage("client-sessions", "extensions of ended locks"),
                    new Coverage(
                            "messages.*",
                            "messages",
                            "refused messages",
                            "tasks",
                            "repeated tasks",
                            "paused tasks",
                            "dropped items",
                            "failures of messages",
                            "failures of refusals",
                            "failures of results",
                            "failures of tasks",
                            "sleeping clusters"),
                    new Coverage(
                            "indexes.*",
                            "rollbacks",
                            "own writes",
                            "queries with an index",
                            "queries without an index",
                            "searches of replicas",
                            "searches that must wait",
                            "kept commits",
                            "damaged indexes",
                            "failed index writes",
                            "restores"),
                    new Coverage("queries-cuts", "restart within a cut"),
                    new Coverage(
                            "store-expiry",
                            "compared restarts",
                            "compared restarts with locked keys"),
                    new Coverage("archive", "recordings that end with a late change"),
                    new Coverage(
                            "archive.*",
                            "power failures",
                            "moments",
                            "packs",
                            "deleted backups",
                            "verified backups",
                            "found damage",
                            "reported gaps",
                            "followed transactions",
                            "readers that begin again",
                            "parts",
                            "divided transactions in the feed",
                            "reported damage",
                            "reported forks",
                            "foreign segments",
                            "foreign backups",
                            "renamed backups",
                            "refused positions",
                            "refused clusters"),
                    new Coverage(
                            "bank.*",
                            "calls",
                            "backups",
                            "moments",
                            "restores",
                            "recoveries",
                            "continued archives",
                            "whole archives"),
                    new Coverage(
                            "queries.*",
                            "gather",
                            "partial",
                            "retry",
                            "stream",
                            "job",
                            "one moment",
                            "cut",
                            "validation",
                            "move within a cut",
                            "complete snapshot",
                            "call",
                            "at least",
                            "spilled",
                            "restart",
                            "failure"),
                    new Coverage(
                            "service-(restore|recover)",
                            "backups",
                            "restores",
                            "restores of undivided states",
                            "recoveries",
                            "decisions without classes"),
                    new Coverage(
                            "store(-calm|-upgrade|-recover|-outage|-pages)?",
                            "calls",
                            "present scripts",
                            "flushed scripts",
                            "cancellations",
                            "outages",
                            "backups",
                            "restores",
                            "cancelled restores",
                            "recoveries",
                            "recoveries with copies"),
                    new Coverage("transactions", CALLS),
                    new Coverage("transactions-calm", CALLS),
                    new Coverage("transactions-tiny", CALLS),
                    new Coverage("transactions-kill", CALLS),
                    new Coverage("transactions-upgrade", CALLS));

    private final Map<String, LongFunction<Report>> scenarios = new LinkedHashMap<>();
    private final Map<String, Set<String>> reached = new HashMap<>();

    FreshSeedsTest() {
        Stream.of(Scenario.values()).forEach(one -> scenarios.put(one.label(), one::run));
        StoreSimMain.scenarios().forEach(one -> scenarios.put(one.label(), one::run));
    }

    @TestFactory
    Stream<DynamicTest> freshSeedsFindNoViolation() {
        return Stream.concat(
                scenarios.keySet().stream()
                        .map(label ->
                                DynamicTest.dynamicTest(
                                        "%s from 0x%x".formatted(label, BASE),
                                        () -> runFreshSeeds(label))),
                // single seeds reach too little
                COVERAGE.stream()
                        .filter(_ -> SEEDS > 1)
                        .map(one -> DynamicTest.dynamicTest(one.toString(), () -> require(one))));
    }

    private void runFreshSeeds(String label) {
        // its events are cheap, and some of its mutants need thousands of seeds
        long eventsMax = label.equals(Scenario.ONE_CONFIGURATION.label()) ? 10 * EVENTS : EVENTS;
        long events = 0;
        for (long runs = 0; runs < SEEDS || events + events / runs <= eventsMax; runs++) {
            events += run(label, BASE + runs).events();
        }
    }

    /// Fixed seeds follow only while the fresh ones have missed a situation.
    private void require(Coverage coverage) {
        List<String> labels =
                scenarios.keySet().stream()
                        .filter(label -> label.matches(coverage.labels()))
                        .toList();
        for (int seed = 1;
                seed <= FIXED_SEEDS_MAX && !reachedBy(labels).containsAll(coverage.situations());
                seed++) {
            for (String label : labels) {
                run(label, seed);
            }
        }
        assertThat(reachedBy(labels)).containsAll(coverage.situations());
    }

    private List<String> reachedBy(List<String> labels) {
        return labels.stream()
                .flatMap(label -> reached.getOrDefault(label, Set.of()).stream())
                .toList();
    }

    /// A run that violates an invariant throws, with the command that replays it.
    private Report run(String label, long seed) {
        Report report = scenarios.get(label).apply(seed);
        assertThat(report.events()).isPositive();
        // that scenario starts no node core, so it has no cluster version
        if (seed % 5 != 0 && !label.equals(Scenario.ONE_CONFIGURATION.label())) {
            assertThat(report.clusterVersion())
                    .as("the final cluster version of %s 0x%x", label, seed)
                    .isEqualTo(ClusterVersion.LATEST);
        }
        reached.computeIfAbsent(label, _ -> new TreeSet<>()).addAll(report.reached().keySet());
        return report;
    }
}
