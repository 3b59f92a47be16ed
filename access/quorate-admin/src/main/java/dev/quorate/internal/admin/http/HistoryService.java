package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.RequestHistory.Interval;
import dev.quorate.node.Quorate;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps this node's [RequestHistory], and serves that of the cluster.
public final class HistoryService implements HttpService, AutoCloseable {
    private static final long STEP_MILLIS = RequestHistory.STEP_SECONDS * 1000L;

    private final Quorate node;
    private final AdminPeers peers;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Fetch fetch;

    public HistoryService(Quorate node, AdminPeers peers) {
        this.node = node;
        this.peers = peers;
    }

    /// Begins to record.
    public void start() {
        Fetch own = new Fetch(new RequestHistory(nowSeconds(), node.internal().clientDurations()));
        fetch = own;
        node.queries().replace(own);
        Thread.ofVirtual().name("quorate-history").start(() -> sample(own.history()));
    }

    private void sample(RequestHistory history) {
        try {
            while (!closed.await(
                    STEP_MILLIS - System.currentTimeMillis() % STEP_MILLIS,
                    TimeUnit.MILLISECONDS)) {
                history.record(nowSeconds(), node.internal().clientDurations());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static long nowSeconds() {
        return Instant.now().getEpochSecond();
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.HISTORY.handle(rules, this::serve);
    }

    private void serve(ServerRequest request, ServerResponse response) {
        String after = request.parameter("after").orElse("0");
        if (!after.matches("\\d{1,18}")) {
            ChangeHandler.send(
                    response,
                    HttpResponseStatus.BAD_REQUEST,
                    new SecurityDocument.Problem(
                            "\"after\" must be seconds since the Unix epoch."));
            return;
        }
        List<NodeId> members = peers.members();
        Fetch own = fetch;
        Map<NodeId, List<Interval>> answers =
                own == null ? Map.of() : peers.callEach(members, own, Long.parseLong(after));
        ChangeHandler.send(response, HttpResponseStatus.OK, HistoryDocument.of(answers, members));
    }

    @Override
    public void close() {
        closed.countDown();
    }

    /// Returns the steps after a time.
    private record Fetch(RequestHistory history) implements NodeOperation<Long, List<Interval>> {
        @Override
        public String name() {
            return "quorate.admin.history";
        }

        @Override
        public Codec<Long> requests() {
            return Formats.LONG;
        }

        @Override
        public Codec<List<Interval>> results() {
            return Formats.of(
                    (out, steps) -> Formats.writeAll(out, steps, one -> write(out, one)),
                    in -> Formats.readAll(in, Fetch::read));
        }

        private static void write(BytesWriter out, Interval one) {
            Formats.writeAll(out.i64(one.endSeconds()), one.writes(), out::i64);
            Formats.writeAll(out, one.reads(), out::i64);
        }

        private static Interval read(BytesReader in) {
            return new Interval(
                    in.i64(),
                    Formats.readAll(in, BytesReader::i64),
                    Formats.readAll(in, BytesReader::i64));
        }

        @Override
        public List<Interval> run(Long afterSeconds, Budget budget) {
            return history.after(afterSeconds);
        }
    }
}
