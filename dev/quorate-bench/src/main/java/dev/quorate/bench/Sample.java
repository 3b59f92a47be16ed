package dev.quorate.bench;

import dev.quorate.bench.BenchResults.Measurement;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// What the clients saw during one measurement.
///
/// @param requests that succeeded
/// @param lastError text of an error; empty if there is none or it is not known
record Sample(
        double opsPerS,
        double p50Us,
        double p99Us,
        double p999Us,
        long requests,
        long errors,
        String lastError) {
    static Sample of(LoadLoop.Result result, String lastError) {
        Histogram latency = result.latency();
        return new Sample(
                result.opsPerSecond(),
                latency.getValueAtPercentile(50) / 1e3,
                latency.getValueAtPercentile(99) / 1e3,
                latency.getValueAtPercentile(99.9) / 1e3,
                latency.getTotalCount(),
                result.errors(),
                lastError);
    }

    /// Adds what the servers used meanwhile.
    Measurement measurement(
            String system, int groups, Load load, int valueBytes, UsageMeter meter) {
        return new Measurement(
                system,
                groups,
                load.generator(),
                load.operation(),
                load.outstanding(),
                load.connections(),
                valueBytes,
                opsPerS,
                p50Us,
                p99Us,
                p999Us,
                meter.cpuMicros() / Math.max(1, requests),
                0,
                meter.rssMib(),
                meter.peakRssMib(),
                meter.threads(),
                errors,
                0,
                Map.of());
    }
}
