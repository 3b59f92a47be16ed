package dev.quorate.app.tracing;

import dev.quorate.internal.listener.client.CommandTrace;
import dev.quorate.node.WriteTimes;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// Converts the times of a command to spans: one for the command, and one for each stage.
///
/// ```text
/// SET ─────────────────────────────────────────
///     wait ──── replicate ──── apply ── answer ─      reads: read ── answer
/// ```
///
/// Not thread-safe.
final class CommandSpans implements AutoCloseable {
    private static final int SPANS_OF_READ = 3;
    private static final int SPANS_OF_WRITE = 5;

    private final List<SpanData> ended = new ArrayList<>();
    private final SdkTracerProvider provider;
    private final Tracer tracer;

    /// @param version version of the program
    CommandSpans(String version, String cluster, long node) {
        Resource resource =
                Resource.create(
                        Attributes.builder()
                                .put("service.name", "quorate")
                                .put("service.version", version)
                                .put("service.namespace", cluster)
                                .put("service.instance.id", Long.toString(node))
                                .build());
        provider =
                SdkTracerProvider.builder()
                        .setResource(resource)
                        .addSpanProcessor(new EndedSpans())
                        .build();
        tracer = provider.get("dev.quorate", version);
    }

    /// Number of spans of a command.
    static int countOf(CommandTrace trace) {
        return trace.times() == null ? SPANS_OF_READ : SPANS_OF_WRITE;
    }

    /// The spans of a command.
    List<SpanData> of(CommandTrace trace) {
        ended.clear();
        long beganNanos = nanos(trace.at());
        SpanBuilder builder =
                tracer.spanBuilder(trace.command().toUpperCase(Locale.ROOT))
                        .setNoParent()
                        .setSpanKind(SpanKind.SERVER)
                        .setStartTimestamp(beganNanos, TimeUnit.NANOSECONDS)
                        .setAttribute("client.address", trace.client());
        if (trace.group() != null) {
            builder.setAttribute("quorate.group", trace.group().value());
        }
        Span command = builder.startSpan();
        if (trace.failed()) {
            command.setStatus(StatusCode.ERROR);
        }
        Context parent = Context.root().with(command);
        long tookNanos = trace.took().toNanos();
        long atNanos = beganNanos;
        WriteTimes times = trace.times();
        if (times == null) {
            atNanos = stage(parent, "read", atNanos, tookNanos);
        } else {
            atNanos = stage(parent, "wait", atNanos, times.waitedNanos(tookNanos));
            atNanos = stage(parent, "replicate", atNanos, times.logNanos());
            atNanos = stage(parent, "apply", atNanos, times.applyNanos());
        }
        atNanos = stage(parent, "answer", atNanos, trace.answered().toNanos());
        command.end(atNanos, TimeUnit.NANOSECONDS);
        return List.copyOf(ended);
    }

    /// @return the end of the stage
    private long stage(Context parent, String name, long beganNanos, long nanos) {
        tracer.spanBuilder(name)
                .setParent(parent)
                .setStartTimestamp(beganNanos, TimeUnit.NANOSECONDS)
                .startSpan()
                .end(beganNanos + nanos, TimeUnit.NANOSECONDS);
        return beganNanos + nanos;
    }

    private static long nanos(Instant at) {
        return TimeUnit.SECONDS.toNanos(at.getEpochSecond()) + at.getNano();
    }

    @Override
    public void close() {
        provider.close();
    }

    /// Collects the spans of the command that is being converted.
    private final class EndedSpans implements SpanProcessor {
        @Override
        public void onStart(Context parent, ReadWriteSpan span) {}

        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onEnd(ReadableSpan span) {
            ended.add(span.toSpanData());
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }
    }
}
