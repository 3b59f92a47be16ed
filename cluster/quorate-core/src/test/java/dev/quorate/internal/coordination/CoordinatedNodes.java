package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.rules.RegistryRules;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three coordinators on one state of group 0, in virtual time. A test decides what becomes of each
/// proposal.
final class CoordinatedNodes {
    static final long STEP_MILLIS = 20;

    enum Link {
        UP,
        /// Entries are applied, and their outcome is reported as unknown.
        DEAF,
        /// Entries are kept for [Client#deliver], and their outcome is reported as unknown.
        DELAYING,
        /// Entries are kept for [Client#deliver], which also replies.
        SLOW,
        LEADERLESS
    }

    final Client one;
    final Client two;
    final Client three;

    /// How far the timestamps of new entries are behind.
    long stampLagMicros;

    private MetadataState state = MetadataState.EMPTY;
    private long millis;

    CoordinatedNodes(int version) {
        List<NodeInfo> nodes =
                LongStream.rangeClosed(1, 3)
                        .mapToObj(id ->
                                NodeInfo.joining(new NodeId(id), "h:" + id, "")
                                        .withWire(new VersionRange(1, version)))
                        .toList();
        apply(Founding.batch(new ClusterId(1, 2), nodes, 1, 3));
        assertThat(view().version()).isEqualTo(version);
        one = new Client(1);
        two = new Client(2);
        three = new Client(3);
    }

    MetadataView view() {
        return state.view();
    }

    long micros() {
        return 1_800_000_000_000_000L + millis * 1_000;
    }

    Outcome apply(MetadataEntry entry) {
        assertThat(MetadataCodec.versionOf(entry))
                .isLessThanOrEqualTo(Math.max(1, view().version()));
        MetadataState.Step step = state.apply(state.index() + 1, micros() - stampLagMicros, entry);
        state = step.state();
        return step.outcome() instanceof MetadataOutcome.Rejected rejected
                ? rejected.outcome()
                : new Outcome.Applied(
                        GroupId.METADATA,
                        new LogPosition(1, state.index()),
                        view().stampMicros(),
                        Outcome.Served.WRITTEN,
                        Bytes.EMPTY);
    }

    void run(double seconds) {
        for (int i = 0; i < seconds * 1_000 / STEP_MILLIS; i++) {
            step();
        }
    }

    /// All nodes decide on the same view; then the log takes their entries, those of the first node
    /// first.
    void step() {
        millis += STEP_MILLIS;
        List<Client> running =
                Stream.of(one, two, three).filter(client -> !client.isPaused).toList();
        running.forEach(client -> client.coordinator().advance());
        running.forEach(Client::send);
        RegistryRules.expired(view(), micros()).forEach(this::apply);
        Leftovers.removals(view()).forEach(this::apply);
    }

    final class Client {
        Link link = Link.UP;
        boolean isPaused;
        long suspendedMillis;
        long setBackMicros;

        /// The view at which the node stays; null if it is current.
        @Nullable MetadataView frozen;

        private final Coordinator coordinator;
        private final List<CoordinationEffect.Propose> outbox = new ArrayList<>();
        final List<CoordinationEffect.Propose> kept = new ArrayList<>();
        private final List<Started> calls = new ArrayList<>();

        private Client(int id) {
            coordinator =
                    new Coordinator(
                            new NodeBoot(new NodeId(id), 0), now(), new Random(id), this::execute);
        }

        private Moment now() {
            return new Moment((millis - suspendedMillis) * 1_000_000, micros() - setBackMicros);
        }

        Coordinator coordinator() {
            coordinator.observe(now(), micros(), micros(), frozen == null ? view() : frozen);
            return coordinator;
        }

        void isolate() {
            link = Link.LEADERLESS;
            frozen = view();
        }

        Started start(CoordinationCall call, int seconds) {
            Started started = new Started(this, calls.size() + 1L);
            calls.add(started);
            coordinator().start(started.id, call, Duration.ofSeconds(seconds));
            return started;
        }

        /// Runs a call that must succeed.
        Started done(CoordinationCall call) {
            Started started = start(call, 60);
            assertThat(started.await()).isInstanceOf(CallResult.Done.class);
            return started;
        }

        private void execute(CoordinationEffect effect) {
            switch (effect) {
                case CoordinationEffect.Propose propose -> outbox.add(propose);
                case CoordinationEffect.Finished(long id, CallResult result) ->
                        calls.get((int) id - 1).result = result;
                case CoordinationEffect.Draining(long id) ->
                        calls.get((int) id - 1).isDraining = true;
                case CoordinationEffect.Lost(long id) -> calls.get((int) id - 1).isLost = true;
            }
        }

        private void send() {
            Outcome unknown = new Outcome.Unknown("the link broke");
            for (CoordinationEffect.Propose next : outbox) {
                switch (link) {
                    case UP -> commit(next);
                    case DEAF -> {
                        coordinator.replied(next.attempt(), unknown);
                        commit(next);
                    }
                    case DELAYING -> {
                        coordinator.replied(next.attempt(), unknown);
                        kept.add(next);
                    }
                    case SLOW -> kept.add(next);
                    case LEADERLESS ->
                            coordinator.replied(
                                    next.attempt(),
                                    new Outcome.Rejected(
                                            Outcome.Code.NO_LEADER,
                                            Outcome.Retry.LATER,
                                            /* leader= */ null,
                                            "no leader"));
                }
            }
            outbox.clear();
        }

        private void commit(CoordinationEffect.Propose propose) {
            coordinator.replied(propose.attempt(), apply(MetadataCodec.decode(propose.entry())));
        }

        void deliverFirst() {
            commit(kept.removeFirst());
        }

        void deliver() {
            assertThat(kept).isNotEmpty();
            kept.forEach(this::commit);
            kept.clear();
        }
    }

    final class Started {
        final long id;
        @Nullable CallResult result;
        boolean isDraining;
        boolean isLost;
        private final Client client;

        private Started(Client client, long id) {
            this.client = client;
            this.id = id;
        }

        CallResult await() {
            for (int i = 0; i < 10_000 && result == null; i++) {
                step();
            }
            return Objects.requireNonNull(result, "the call does not end");
        }

        long value() {
            return ((CallResult.Done) await()).value();
        }

        boolean isHeld() {
            return client.coordinator().isHeld(id);
        }

        void release() {
            client.start(new CoordinationCall.Release(id), 5);
        }

        void interrupt() {
            client.coordinator().cancel(id, "interrupted");
        }
    }
}
