package dev.quorate.internal.admin.metrics;

import dev.quorate.internal.admin.metrics.Metric.Sample;
import dev.quorate.node.NodeDurations;
import dev.quorate.node.Quorate;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// The meters of a node in one Micrometer registry. Time series come and go, for example with
/// peers. Thread-safe.
public final class BoundMeters implements AutoCloseable {
    private final Quorate node;
    private final List<Metric> metrics;
    private final MeterRegistry registry;
    private final Tags tags;
    private Map<Key, Series> present = Map.of();

    private record Key(Metric metric, List<String> labels) {}

    /// @param latest what the meter reads; Micrometer refers to it only weakly
    /// @param stop ends the recording of durations
    private record Series(Meter meter, AtomicReference<Sample> latest, Runnable stop) {}

    /// Registers nothing before the first [#update].
    ///
    /// @param tags added to each meter
    public BoundMeters(Quorate node, List<Metric> metrics, MeterRegistry registry, Tags tags) {
        this.node = node;
        this.metrics = metrics;
        this.registry = registry;
        this.tags = tags;
    }

    /// Sets the values, registers new time series, and removes those that have ended.
    public synchronized void update(NodeFigures figures) {
        Map<Key, Series> next = new LinkedHashMap<>();
        for (Metric metric : metrics) {
            for (Sample sample : metric.reader().apply(figures)) {
                Key key = new Key(metric, sample.labels());
                next.computeIfAbsent(
                                key,
                                _ ->
                                        Objects.requireNonNullElseGet(
                                                present.get(key), () -> register(metric, sample)))
                        .latest()
                        .set(sample);
            }
        }
        keepOnly(next);
    }

    private void keepOnly(Map<Key, Series> next) {
        present.forEach((key, series) -> {
            if (!next.containsKey(key)) {
                series.stop().run();
                registry.remove(series.meter());
            }
        });
        present = next;
    }

    private Series register(Metric metric, Sample first) {
        Tags labels = tags;
        for (int i = 0; i < first.labels().size(); i++) {
            labels = labels.and(metric.labels().get(i), first.labels().get(i));
        }
        AtomicReference<Sample> latest = new AtomicReference<>(first);
        String name = metric.meterName();
        Meter meter =
                switch (metric.kind()) {
                    case GAUGE ->
                            Gauge.builder(name, latest, BoundMeters::value)
                                    .description(metric.help())
                                    .tags(labels)
                                    .register(registry);
                    case COUNTER ->
                            FunctionCounter.builder(name, latest, BoundMeters::value)
                                    .description(metric.help())
                                    .tags(labels)
                                    .register(registry);
                    case SUMMARY ->
                            FunctionTimer.builder(
                                            name,
                                            latest,
                                            one -> total(one).count(),
                                            one -> total(one).seconds(),
                                            TimeUnit.SECONDS)
                                    .description(metric.help())
                                    .tags(labels)
                                    .register(registry);
                    case HISTOGRAM ->
                            Timer.builder(name)
                                    .serviceLevelObjectives(
                                            NodeDurations.BOUNDS_NANOS.stream()
                                                    .map(Duration::ofNanos)
                                                    .toArray(Duration[]::new))
                                    .description(metric.help())
                                    .tags(labels)
                                    .register(registry);
                };
        Runnable stop =
                meter instanceof Timer timer && first instanceof Sample.Timed timed
                        ? node.onDuration(
                                timed.operation(),
                                nanos -> timer.record(nanos, TimeUnit.NANOSECONDS))
                        : () -> {};
        return new Series(meter, latest, stop);
    }

    private static double value(AtomicReference<Sample> latest) {
        return ((Sample.Value) Objects.requireNonNull(latest.get())).value();
    }

    private static Sample.Total total(AtomicReference<Sample> latest) {
        return (Sample.Total) Objects.requireNonNull(latest.get());
    }

    /// The meters of each metric that has any, in the order of the metrics.
    synchronized Map<Metric, List<Meter>> meters() {
        Map<Metric, List<Meter>> all = new LinkedHashMap<>();
        present.forEach((key, series) ->
                all.computeIfAbsent(key.metric(), _ -> new ArrayList<>()).add(series.meter()));
        return all;
    }

    /// Removes all meters from the registry.
    @Override
    public synchronized void close() {
        keepOnly(Map.of());
    }
}
