package dev.quorate.app.tracing;

import dev.quorate.internal.listener.client.CommandTrace;
import dev.quorate.internal.listener.client.CommandTracer;
import dev.quorate.node.config.QuorateConfig.TracingSettings;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.exporter.internal.FailedExportException.HttpExportException;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends traces of sampled commands to an OpenTelemetry collector (OTLP over HTTP).
///
/// The event loops only put times into a limited queue. One thread makes spans of them and sends
/// them; while the collector is slow or does not answer, spans are dropped and counted.
public final class TraceExporter implements CommandTracer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TraceExporter.class);
    private static final int QUEUE_MAX = 1_024;
    private static final int BATCH_MAX = 128;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long BATCH_MILLIS = 500;
    private static final String TRACES_PATH = "/v1/traces";

    /// Its messages would go to standard error; a field, because Java forgets unused loggers.
    private static final java.util.logging.Logger LIBRARY_LOG =
            java.util.logging.Logger.getLogger("io.opentelemetry");

    private final String endpoint;
    private final double ratio;
    private final CommandSpans spans;
    private final OtlpHttpSpanExporter exporter;
    private final BlockingQueue<CommandTrace> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final AtomicLong exported = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final Thread thread;
    private volatile boolean closed;
    private boolean failing;

    /// Starts the thread.
    ///
    /// @param headers sent with each request
    /// @param version version of the program
    public TraceExporter(
            TracingSettings settings,
            Map<String, String> headers,
            String version,
            String cluster,
            long node) {
        LIBRARY_LOG.setLevel(Level.OFF);
        String url = tracesUrl(settings.endpoint());
        endpoint = url.replaceFirst("\\?.*", ""); // for the log: a query may have a key
        ratio = settings.ratio();
        spans = new CommandSpans(version, cluster, node);
        exporter =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(url)
                        .setHeaders(() -> headers)
                        .setConnectTimeout(TIMEOUT)
                        .setTimeout(TIMEOUT)
                        .setRetryPolicy(null)
                        .setMeterProvider(MeterProvider::noop)
                        .build();
        thread = Thread.ofPlatform().daemon().name("quorate-traces").start(this::run);
    }

    /// The URL for traces: collectors expect them at a fixed path, unless another one is given.
    private static String tracesUrl(String endpoint) {
        String path = URI.create(endpoint).getPath();
        return path.isEmpty() || path.equals("/")
                ? endpoint.replaceFirst("/?(\\?.*)?$", TRACES_PATH + "$1")
                : endpoint;
    }

    @Override
    public boolean isSampled() {
        return ThreadLocalRandom.current().nextDouble() < ratio;
    }

    @Override
    public void answered(CommandTrace trace) {
        if (!queue.offer(trace)) {
            dropped.addAndGet(CommandSpans.countOf(trace));
        }
    }

    /// Numbers of spans so far.
    public SpanCounts counts() {
        return new SpanCounts(exported.get(), dropped.get());
    }

    private void run() {
        try {
            while (!closed) {
                CommandTrace first = queue.poll(BATCH_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    List<CommandTrace> batch = new ArrayList<>(List.of(first));
                    queue.drainTo(batch, BATCH_MAX - 1);
                    export(batch);
                }
            }
        } catch (InterruptedException _) {
            // closed
        } finally {
            // may wait for the collector, so it does not run in #close
            exporter.shutdown();
            spans.close();
        }
    }

    private void export(List<CommandTrace> batch) {
        String refusal;
        try {
            refusal = send(batch);
        } catch (RuntimeException e) {
            refusal = e.toString();
        }
        long count = batch.stream().mapToLong(CommandSpans::countOf).sum();
        (refusal.isEmpty() ? exported : dropped).addAndGet(count);
        if (refusal.isEmpty() == failing) {
            failing = !failing;
            if (failing) {
                LOG.warn("Traces dropped, {} does not accept them: {}", endpoint, refusal);
            } else {
                LOG.info("Traces accepted again by {}", endpoint);
            }
        }
    }

    /// @return why the collector does not have the spans; empty if it has
    private String send(List<CommandTrace> batch) {
        List<SpanData> all = new ArrayList<>();
        batch.forEach(trace -> all.addAll(spans.of(trace)));
        CompletableResultCode result = exporter.export(all);
        result.join(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        Throwable failure = result.getFailureThrowable();
        if (result.isSuccess()) {
            return "";
        }
        if (failure instanceof HttpExportException refused && refused.getResponse() != null) {
            int status = refused.getResponse().getStatusCode();
            return "HTTP status "
                    + status
                    + (status == 401 || status == 403
                            ? "; check the credentials in tracing.headers-file"
                            : "");
        }
        return failure == null ? "no answer in time" : failure.toString();
    }

    /// Stops the thread without waiting for the collector.
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
