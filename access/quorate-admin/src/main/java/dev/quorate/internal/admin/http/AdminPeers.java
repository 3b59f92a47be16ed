package dev.quorate.internal.admin.http;

import dev.quorate.api.Outcome;
import dev.quorate.internal.admin.http.InMemoryHttp.HttpAnswer;
import dev.quorate.internal.admin.http.InMemoryHttp.HttpCall;
import dev.quorate.internal.metadata.ObserverRights;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Carries admin requests over the links, and executes those of other nodes (ADR 44). Methods
/// block; thread-safe.
public final class AdminPeers implements AutoCloseable {
    /// For reads that can do without a node.
    static final Duration BRIEFLY = Duration.ofSeconds(2);

    private static final int CHANGES_KEPT = 256;
    private static final long POLL_MILLIS = 2;

    private final Quorate node;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final SecureRandom ids = new SecureRandom();
    private final Execution execution = new Execution();

    /// The latest changes by id, because the links may deliver a request again.
    private final LinkedHashMap<Long, Future<HttpAnswer>> changes = new LinkedHashMap<>();

    private volatile @Nullable InMemoryHttp local;

    record Forwarded(long id, HttpCall call) {}

    public AdminPeers(Quorate node) {
        this.node = node;
    }

    /// Executes the requests of other nodes with these routes from now on.
    public void serve(HttpService routes) {
        local = new InMemoryHttp(routes);
        node.queries().replace(execution);
    }

    /// Whether a node is a member that is not known to be down.
    boolean isRunning(NodeId id) {
        ClusterView.Node known = node.view().node(id);
        return known != null
                && (known.linkUp()
                        || (known.reach() != ClusterView.Reach.DEAD
                                && known.reach() != ClusterView.Reach.LEFT));
    }

    /// The ids of all nodes, this one included.
    List<NodeId> members() {
        return node.view().nodes().stream()
                .filter(one -> !one.state().equals("decommissioned"))
                .map(ClusterView.Node::id)
                .toList();
    }

    /// Executes a request on a node.
    ///
    /// @throws RejectedException if there is no reply; the node may have executed the request
    HttpAnswer call(NodeId target, HttpCall call, Duration deadline) {
        return node.queries()
                .within(deadline)
                .call(target, execution, new Forwarded(ids.nextLong(), call));
    }

    /// The document of one node; null if it does not reply.
    <R> @Nullable R read(NodeId target, AdminRoute<?, R> route) {
        return read(List.of(target), route).get(target);
    }

    /// The documents of those nodes that reply.
    <R> Map<NodeId, R> read(List<NodeId> targets, AdminRoute<?, R> route) {
        Map<NodeId, R> documents = new TreeMap<>();
        callEach(targets, execution, new Forwarded(0, HttpCall.get(route.path())))
                .forEach((id, answer) -> {
                    try {
                        if (answer.status() == HttpResponseStatus.OK.code()) {
                            documents.put(id, ReportJson.read(answer.body(), route.reply()));
                        }
                    } catch (IOException _) {
                        // the caller sees which nodes are missing
                    }
                });
        return documents;
    }

    /// The results of those nodes that reply.
    <Q, P> Map<NodeId, P> callEach(List<NodeId> targets, NodeOperation<Q, P> operation, Q request) {
        NodeId self = node.view().self();
        List<NodeId> asked =
                targets.stream().filter(id -> id.equals(self) || isRunning(id)).toList();
        try {
            return node.queries().within(BRIEFLY).callEach(asked, operation, request);
        } catch (RejectedException _) {
            return Map.of(); // this node stops
        }
    }

    /// Starts a request, unless it is a change that has been started.
    synchronized Future<HttpAnswer> start(Forwarded request) {
        InMemoryHttp routes = local;
        if (routes == null) {
            return CompletableFuture.completedFuture(
                    HttpAnswer.problem(
                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                            "The admin interface of that node has stopped."));
        }
        Future<HttpAnswer> answer = changes.get(request.id());
        if (answer == null) {
            answer = threads.submit(() -> routes.execute(request.call()));
            if (!request.call().method().equals("GET")) {
                changes.put(request.id(), answer);
                if (changes.size() > CHANGES_KEPT) {
                    changes.pollFirstEntry();
                }
            }
        }
        return answer;
    }

    @Override
    public synchronized void close() {
        local = null;
        threads.shutdown();
    }

    private final class Execution implements NodeOperation<Forwarded, HttpAnswer> {
        @Override
        public String name() {
            return "quorate.admin.request";
        }

        @Override
        public Codec<Forwarded> requests() {
            return Formats.of(
                    (out, request) ->
                            out.i64(request.id())
                                    .text(request.call().method())
                                    .text(request.call().target())
                                    .i32(request.call().hasActionHeader() ? 1 : 0)
                                    .text(request.call().body()),
                    in ->
                            new Forwarded(
                                    in.i64(),
                                    new HttpCall(in.text(), in.text(), in.i32() == 1, in.text())));
        }

        @Override
        public Codec<HttpAnswer> results() {
            return Formats.of(
                    (out, answer) ->
                            out.i32(answer.status()).text(answer.contentType()).text(answer.body()),
                    in -> new HttpAnswer(in.i32(), in.text(), in.text()));
        }

        @Override
        public HttpAnswer runFor(NodeId caller, Forwarded request, Budget budget) {
            Outcome.Rejected refusal = ObserverRights.refusal(node.metadata().view(), caller);
            return refusal != null && request.call().givesAccess()
                    ? HttpAnswer.problem(HttpResponseStatus.CONFLICT, refusal.sentence())
                    : run(request, budget);
        }

        @Override
        public HttpAnswer run(Forwarded request, Budget budget) {
            Future<HttpAnswer> answer = start(request);
            while (true) {
                try {
                    return answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    budget.check(); // lets other queries run, also those of the route
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("an admin request was interrupted", e);
                } catch (ExecutionException e) {
                    throw new IllegalStateException("an admin request failed: " + e.getCause(), e);
                }
            }
        }
    }
}
