package dev.quorate.peers;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Quorate's embedding API: mutual TLS over QUIC, and a state machine without state.
final class QuorateSystem implements PeerSystem {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final List<Quorate> nodes = new ArrayList<>();
    private final int[] leaders;

    private static final class NoState implements StateMachine {
        private long applied;

        @Override
        public long durableApplied() {
            return 0;
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            applied += commands.size();
            return commands.stream().map(_ -> Bytes.EMPTY).toList();
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return Bytes.EMPTY;
        }

        @Override
        public List<Remembered> remembered() {
            return List.of();
        }

        @Override
        public Checkpoint checkpoint() {
            byte[] state = Long.toString(applied).getBytes(StandardCharsets.UTF_8);
            return new Checkpoint() {
                @Override
                public void writeTo(SnapshotWriter out) {
                    out.write(state, 0, state.length);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void restore(long index, SnapshotReader in) {}

        @Override
        public void destroy() {}

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    private QuorateSystem(int groups) {
        leaders = new int[groups];
    }

    static PeerSystem start(Setup setup) throws IOException {
        return start(setup, _ -> new NoState());
    }

    static QuorateSystem start(Setup setup, StateMachineFactory machines) throws IOException {
        QuorateSystem system = new QuorateSystem(setup.groups());
        List<Founders.Founder> founders = new ArrayList<>();
        for (int port : Setup.freePorts(Setup.MEMBERS)) {
            founders.add(
                    new Founders.Founder(
                            setup.member(founders.size()), "127.0.0.1:" + port, "", "", Map.of()));
        }
        Founders.prepare(
                new Founders.Plan(
                        founders,
                        setup.groups(),
                        Setup.MEMBERS,
                        setup.directory().resolve("authority")));
        for (Founders.Founder founder : founders) {
            system.nodes.add(Quorate.start(QuorateConfig.load(founder.directory()), machines));
        }
        Setup.await(
                "starting the nodes",
                () -> system.nodes.stream().allMatch(node -> node.awaitReady(Duration.ZERO)));
        Setup.await(
                "electing leaders",
                () -> IntStream.range(0, setup.groups()).allMatch(system::findLeader));
        return system;
    }

    List<Quorate> nodes() {
        return nodes;
    }

    private boolean findLeader(int group) {
        var view = nodes.getFirst().view();
        var info = view.groupOfVShard().isEmpty() ? null : view.group(new GroupId(group + 1L));
        NodeId leader = info == null ? null : info.leader();
        if (leader == null) {
            return false;
        }
        leaders[group] = (int) leader.value() - 1;
        return true;
    }

    @Override
    public void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        var _ =
                nodes.get(leaders[group])
                        .group(new GroupId(group + 1L))
                        .submit(Bytes.wrap(payload), TIMEOUT, Reach.FORWARD)
                        .whenComplete((outcome, error) -> {
                            if (error != null) {
                                done.accept(error);
                            } else if (outcome instanceof Outcome.Applied) {
                                done.accept(null);
                            } else {
                                findLeader(group);
                                done.accept(new IOException(outcome.toString()));
                            }
                        });
    }

    @Override
    public void close() {
        nodes.forEach(Quorate::close);
    }
}
