package dev.quorate.bench;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The result file of a benchmark run.
///
/// @param conditions the setup of the measurement, for people
/// @param floor the least that one write takes on the machine
/// @param programs the versions of the other programs of the run
/// @param threadCosts empty without `--threads`
public record BenchResults(
        String takenAt,
        Machine machine,
        String conditions,
        WriteFloor floor,
        List<String> programs,
        List<Measurement> records,
        List<ThreadCost> threadCosts) {
    /// The machine of the run.
    ///
    /// @param loadBefore load average before the run; other work on the machine distorts the
    ///   figures
    public record Machine(
            int processors,
            String processor,
            long memoryMib,
            String os,
            String java,
            String quorate,
            double loadBefore) {}

    /// The result of one system under one load.
    ///
    /// @param generator `loop` of this program, or `redis-benchmark`
    /// @param operation `set`, `get`, a mix such as `ycsb-a`, `fill`, or `write` of an embedded
    ///   system
    /// @param connections of the clients; 0 for one per node
    /// @param cpuUsPerOp CPU time of all nodes per successful request, in microseconds; with their
    ///   JIT compilers
    /// @param idleCpuPercent CPU time per node without load, in percent of one CPU
    /// @param rssMib resident memory of the largest node
    /// @param peakRssMib the most resident memory of a node since its start
    /// @param threads threads of the node with the most
    /// @param startSeconds from the start until every group had a leader
    /// @param ratios requests per second relative to each other system of the same run
    public record Measurement(
            String system,
            int groups,
            String generator,
            String operation,
            int outstanding,
            int connections,
            int valueBytes,
            double opsPerS,
            double p50Us,
            double p99Us,
            double p999Us,
            double cpuUsPerOp,
            double idleCpuPercent,
            long rssMib,
            long peakRssMib,
            int threads,
            long errors,
            double startSeconds,
            Map<String, Double> ratios) {
        public Measurement {
            ratios = Collections.unmodifiableMap(new TreeMap<>(ratios));
        }

        Load load() {
            return new Load(generator, operation, outstanding, connections);
        }

        /// Adds what is measured once for all loads.
        Measurement with(double idlePercent, double secondsToStart) {
            return new Measurement(
                    system,
                    groups,
                    generator,
                    operation,
                    outstanding,
                    connections,
                    valueBytes,
                    opsPerS,
                    p50Us,
                    p99Us,
                    p999Us,
                    cpuUsPerOp,
                    idlePercent,
                    rssMib,
                    peakRssMib,
                    threads,
                    errors,
                    secondsToStart,
                    ratios);
        }
    }

    /// The CPU time of one kind of thread on one node, per request of the whole cluster.
    ///
    /// @param cpuUsPerOp of all these threads, in microseconds
    /// @param busiestUsPerOp of the busiest one; its inverse is a ceiling for the throughput
    public record ThreadCost(
            String system,
            int groups,
            String generator,
            String operation,
            int outstanding,
            int node,
            String kind,
            int threads,
            double cpuUsPerOp,
            double busiestUsPerOp) {}

    public BenchResults {
        programs = List.copyOf(programs);
        records = List.copyOf(records);
        threadCosts = List.copyOf(threadCosts);
    }
}
