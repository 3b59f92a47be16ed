package dev.quorate.internal.admin.events;

import dev.quorate.internal.node.health.ProblemList;
import dev.quorate.node.ClusterView;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches a running node, and records its events. Thread-safe.
public final class EventRecorder implements AutoCloseable {
    /// The number of events that a node keeps.
    public static final int KEPT = EventLog.EVENTS_MAX;

    private static final Logger LOG = LoggerFactory.getLogger(EventRecorder.class);
    private static final Duration VIEWS = Duration.ofMillis(500);
    private static final Duration PROBLEMS = Duration.ofSeconds(5);
    private static final Duration LINKS = Duration.ofSeconds(5);
    private static final Duration SAVES = Duration.ofSeconds(1);

    /// A link that stays down is probed in its second round, and then once a minute.
    private static final int PROBE_ROUNDS = 12;

    private static final int REPORTED = -1;

    private final Quorate node;
    private final EventLog log;
    private final EventRules rules;
    private final CountDownLatch closed = new CountDownLatch(1);

    /// For how many rounds each link has been down; used by one thread.
    private final Map<NodeId, Integer> downRounds = new HashMap<>();

    /// Finds out why a link is down.
    public interface LinkDiagnosis {
        /// The links to all other nodes.
        List<NodeStatus.Link> links();

        /// A sentence with its remedy if the peer accepts TCP connections while its links do not
        /// answer over UDP; otherwise null. Blocks for a few seconds.
        @Nullable String blockedUdp(NodeStatus.Link link);
    }

    private EventRecorder(Quorate node, Path directory) {
        this.node = node;
        log = EventLog.open(new EventFile(directory.resolve("events")), SAVES);
        rules = new EventRules(node.view().self(), log.latest(KEPT));
    }

    /// Records the start of the node, and begins to watch it.
    public static EventRecorder start(
            Quorate node, Path directory, String build, LinkDiagnosis links) {
        EventRecorder recorder = new EventRecorder(node, directory);
        recorder.add(now -> List.of(recorder.rules.started(now, build)));
        recorder.repeat("views", VIEWS, recorder::readView);
        recorder.repeat("problems", PROBLEMS, recorder::readProblems);
        recorder.repeat("links", LINKS, () -> recorder.probeLinks(links));
        return recorder;
    }

    /// The latest events of this node, oldest first.
    public List<ClusterEvent> latest(int count) {
        return log.latest(count);
    }

    /// Records that a user changes entities.
    ///
    /// @param verb `patched` or `erased`
    public void changing(String verb, String user, String type) {
        add(now -> rules.ofChange(now, verb, user, type));
    }

    private void repeat(String name, Duration pause, Runnable step) {
        Thread.ofVirtual()
                .name("quorate-events-" + name)
                .start(() -> {
                    try {
                        while (!closed.await(pause.toNanos(), TimeUnit.NANOSECONDS)
                                && node.shards().isOpen()) {
                            try {
                                step.run();
                            } catch (RuntimeException failure) {
                                LOG.warn("Events of {} were not recorded", name, failure);
                            }
                        }
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    private void readView() {
        boolean isCurrent = node.awaitReady(Duration.ZERO);
        ClusterView view = node.view();
        add(now -> rules.ofView(now, view, isCurrent));
    }

    /// Gathering asks all nodes, so usually only the few with a replica of group 0 do it.
    private void readProblems() {
        ClusterView view = node.view();
        ClusterView.Group metadata = view.group(GroupId.METADATA);
        if (metadata != null && !metadata.replicas().contains(view.self()) && !hasOpenProblems()) {
            return;
        }
        ProblemList list = node.internal().health().problems();
        List<NodeId> silent =
                view.nodes().stream()
                        .map(ClusterView.Node::id)
                        .filter(id ->
                                list.reports().stream()
                                        .noneMatch(report -> report.node() == id.value()))
                        .toList();
        add(now -> rules.ofProblems(now, list.problems(), silent));
    }

    private synchronized boolean hasOpenProblems() {
        return rules.hasOpenProblems();
    }

    private void probeLinks(LinkDiagnosis diagnosis) {
        List<NodeStatus.Link> down = diagnosis.links().stream().filter(link -> !link.up()).toList();
        downRounds.keySet().retainAll(down.stream().map(NodeStatus.Link::peer).toList());
        for (NodeStatus.Link link : down) {
            int rounds =
                    downRounds.merge(link.peer(), 1, (old, _) -> old == REPORTED ? old : old + 1);
            String sentence = rounds % PROBE_ROUNDS == 2 ? diagnosis.blockedUdp(link) : null;
            if (sentence != null) {
                downRounds.put(link.peer(), REPORTED);
                LOG.warn("No link to {}: {}", link.peer(), sentence);
                add(now -> List.of(rules.event(now, "udp-blocked", link.peer(), sentence)));
            }
        }
    }

    private synchronized void add(Function<Instant, List<ClusterEvent>> events) {
        if (closed.getCount() > 0) {
            log.add(events.apply(Instant.now()));
        }
    }

    /// Records the stop of the node.
    @Override
    public void close() {
        synchronized (this) {
            add(now -> List.of(rules.stopped(now)));
            closed.countDown();
        }
        log.close();
    }
}
