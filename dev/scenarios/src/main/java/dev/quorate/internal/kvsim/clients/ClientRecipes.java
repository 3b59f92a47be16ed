package dev.quorate.internal.kvsim.clients;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.client.core.ClientObserver;
import dev.quorate.internal.client.core.KeptClaim;
import dev.quorate.internal.client.core.SessionClaim;
import dev.quorate.internal.client.core.TimedHolder;
import dev.quorate.internal.client.core.VersionPoll;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.MetadataView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Clients change a setting, follow it and the members of queues, keep themselves announced, and
/// abandon timed locks.
///
/// Rule C9: otherwise a lock of an hour would stay without a holder. Rule C11: otherwise a listener
/// would go back to a former leader, or a setting would be changed twice. Rule C13: otherwise what
/// begins in an outage would end with it.
public final class ClientRecipes {
    private static final long SECOND = 1_000_000_000;
    private static final String SETTING = "app.counter";

    private final SimProgram program;
    private final SimCluster cluster;
    private final List<Member> members = new ArrayList<>();

    /// Each value of the setting is a count and the number of its change.
    private final Map<Long, String> values = new TreeMap<>();

    private final Set<String> unapplied = new TreeSet<>();
    private final Set<String> ownedTimedLocks = new TreeSet<>();
    private long lastChange;

    /// What one client follows.
    private final class Member implements KeptClaim.Listener {
        final SimClient client;
        String setting = "";
        long leaderToken;
        List<String> instances = List.of();
        int openCalls;

        Member(SimClient client) {
            this.client = client;
        }

        void announce() {
            client.step(core ->
                    core.keep(
                            new SessionClaim.Spec(
                                    SessionClaim.Kind.SERVICE,
                                    "workers",
                                    client.name,
                                    0,
                                    10 * SECOND),
                            this));
        }

        @Override
        public void made() {
            program.count("announcements");
        }

        @Override
        public void failed(CallEnd.NotApplied cause) {
            if (!cause.code().equals("CLOSED")) {
                throw cluster.unsafe(client.name + " gives up its announcement: " + cause);
            }
        }

        @Override
        public void retried(CallEnd.NotApplied cause) {}

        void follow(Consumer<RespValue> consumer, String... command) {
            VersionPoll[] poll = new VersionPoll[1];
            client.step(core ->
                    poll[0] =
                            core.follow(
                                    List.of(command),
                                    10 * SECOND,
                                    new VersionPoll.Listener() {
                                        @Override
                                        public void changed(RespValue value) {
                                            program.count("followed values");
                                            consumer.accept(value);
                                            client.later(0, _ -> poll[0].poll());
                                        }

                                        @Override
                                        public void ended(CallEnd.NotApplied cause) {
                                            if (!cause.code().equals("CLOSED")) {
                                                throw cluster.unsafe(
                                                        client.name + " stops following: " + cause);
                                            }
                                        }
                                    }));
        }

        void settingChanged(RespValue pairs) {
            if (pairs.items().size() > 1) {
                throw cluster.unsafe(client.name + " gets settings of Quorate: " + pairs);
            }
            String next = pairs.items().isEmpty() ? "" : pairs.at(0).at(1).text();
            if (countOf(next) < countOf(setting)) {
                throw cluster.unsafe(client.name + " gets " + next + " after " + setting);
            }
            setting = next;
            saw(next);
        }

        void leaderChanged(RespValue claims) {
            long token = claims.items().isEmpty() ? leaderToken : claims.at(0).at(0).number();
            if (token < leaderToken) {
                throw cluster.unsafe(
                        client.name + " gets the leader " + token + " after " + leaderToken);
            }
            leaderToken = token;
        }
    }

    public ClientRecipes(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
    }

    public void add(SimClient client) {
        Member member = new Member(client);
        members.add(member);
        client.step(ClientCore::followState);
        member.announce();
        member.follow(member::settingChanged, "Q.SETTINGS", "");
        member.follow(member::leaderChanged, "Q.MEMBERS", "ELECTION", "report");
        member.follow(
                all ->
                        member.instances =
                                all.items().stream().map(one -> one.at(2).text()).sorted().toList(),
                "Q.MEMBERS",
                "SERVICE",
                "workers");
    }

    private static long countOf(String value) {
        return value.isEmpty() ? 0 : Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    private void saw(String value) {
        if (!values.computeIfAbsent(countOf(value), _ -> value).equals(value)) {
            throw cluster.unsafe(
                    "the setting was both " + value + " and " + values.get(countOf(value)));
        }
    }

    private List<Member> living() {
        return members.stream().filter(one -> !one.client.isDead()).toList();
    }

    /// Starts a random operation.
    public void next() {
        Member member = program.random.pick(living());
        long limitNanos = program.random.pick(List.of(SECOND / 50, SECOND, 10 * SECOND));
        member.openCalls++;
        if (program.random.chance(0.7)) {
            increment(member, limitNanos);
        } else {
            takeTimedLock(member, limitNanos);
        }
    }

    private void increment(Member member, long limitNanos) {
        String before = member.setting;
        String after = countOf(before) + 1 + " " + ++lastChange;
        member.client.step(core ->
                core.changeSetting(
                        SETTING,
                        before,
                        after,
                        limitNanos,
                        end -> {
                            member.openCalls--;
                            cluster.event(
                                    member.client.name
                                            + " changes the setting to "
                                            + after
                                            + ": "
                                            + end);
                            if (end instanceof CallEnd.Replied reply
                                    && reply.value().number() == 1) {
                                program.count("changed settings");
                                saw(after);
                            } else if (!(end instanceof CallEnd.InDoubt)) {
                                unapplied.add(after);
                            }
                        }));
    }

    private void takeTimedLock(Member member, long limitNanos) {
        String name = member.client.name + " " + ++lastChange;
        boolean isInterrupted = program.random.chance(0.3);
        member.client.step(core -> {
            TimedHolder holder = core.timedHolder(name);
            holder.take(
                    3_600_000,
                    limitNanos,
                    end -> {
                        member.openCalls--;
                        if (end instanceof CallEnd.Replied) {
                            ownedTimedLocks.add(name);
                        }
                    });
            if (isInterrupted) {
                holder.abandon();
                member.openCalls--;
                program.count("abandoned timed locks");
            }
        });
    }

    /// Waits until all living clients are up to date, after the faults have ended.
    public void check() {
        cluster.await(
                "the followers",
                ClusterRest.LIMIT,
                () ->
                        living().stream()
                                .map(this::lagOf)
                                .filter(lag -> !lag.isEmpty())
                                .findFirst()
                                .orElse(""));
        for (String value : values.values()) {
            if (unapplied.contains(value)) {
                throw cluster.unsafe(
                        "the change to " + value + " was applied, but reported as not applied");
            }
        }
    }

    private String lagOf(Member member) {
        MetadataView view = Objects.requireNonNull(cluster.view());
        List<String> names = living().stream().map(one -> one.client.name).sorted().toList();
        List<String> orphans =
                view.registry().clients().holds().stream()
                        .filter(one ->
                                one.isHeld(view.stampMicros())
                                        && one.name().startsWith(member.client.name + " ")
                                        && !ownedTimedLocks.contains(one.name()))
                        .map(TimedHold::name)
                        .toList();
        boolean isCurrent =
                member.openCalls == 0
                        && member.client.state == ClientObserver.State.CONNECTED
                        && member.instances.equals(names)
                        && member.setting.equals(view.settings().getOrDefault(SETTING, ""));
        return isCurrent && orphans.isEmpty()
                ? ""
                : "%s is %s, and has the setting \"%s\", the instances %s and the orphans %s"
                        .formatted(
                                member.client.name,
                                member.client.state,
                                member.setting,
                                member.instances,
                                orphans);
    }
}
