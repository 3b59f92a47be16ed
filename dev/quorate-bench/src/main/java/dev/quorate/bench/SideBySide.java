package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.BenchResults.Measurement;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Measures systems side by side. Each is started and warmed up once; then they take turns under
/// each load, while the others are idle.
final class SideBySide {
    private final LoadPlan plan;
    private final Path directory;
    private final Consumer<String> out;
    private final List<Measurement> records = new ArrayList<>();
    private final Map<Trial, ThreadProfile> profiles = new LinkedHashMap<>();

    /// A running system, and its results so far.
    private static final class Started {
        final Subject subject;
        final int groups;
        final Subject.Running running;
        final double startSeconds;
        final List<Measurement> records = new ArrayList<>();

        Started(Subject subject, int groups, Subject.Running running, double startSeconds) {
            this.subject = subject;
            this.groups = groups;
            this.running = running;
            this.startSeconds = startSeconds;
        }
    }

    private record Trial(Started system, LoadTarget target, Load load) {
        double warm(Duration time) throws IOException {
            return target.run(load, Duration.ZERO, time, new UsageMeter(List.of())).opsPerS();
        }
    }

    /// @param directory for the data of the systems
    /// @param out takes a line about each step
    SideBySide(LoadPlan plan, Path directory, Consumer<String> out) {
        this.plan = plan;
        this.directory = directory;
        this.out = out;
    }

    /// The results of all rounds so far.
    List<Measurement> records() {
        return List.copyOf(records);
    }

    List<ThreadProfile> profiles() {
        return List.copyOf(profiles.values());
    }

    void measure(List<Subject> subjects, int groups) throws IOException {
        startAndMeasure(subjects, groups, new ArrayList<>());
    }

    /// Starts the next system and calls itself, so that all are stopped whatever fails.
    private void startAndMeasure(List<Subject> subjects, int groups, List<Started> started)
            throws IOException {
        if (started.size() == subjects.size()) {
            measureStarted(started);
            return;
        }
        Subject subject = subjects.get(started.size());
        int own = subject.hasOneGroup() ? 1 : groups;
        Path home = Files.createTempDirectory(directory, subject.system() + "-");
        try (Closeable _ = () -> DurableFiles.deleteTree(home)) {
            long startNanos = System.nanoTime();
            Subject.Running running = subject.start(home, own, plan.data());
            try (Closeable _ = running.stop()) {
                started.add(
                        new Started(subject, own, running, (System.nanoTime() - startNanos) / 1e9));
                startAndMeasure(subjects, groups, started);
            }
        }
    }

    private void measureStarted(List<Started> systems) throws IOException {
        List<Trial> trials = new ArrayList<>();
        for (Load load : plan.loads()) {
            for (Started system : systems) {
                system.running.targets().stream()
                        .filter(target -> target.supports(load))
                        .forEach(target -> trials.add(new Trial(system, target, load)));
            }
        }
        for (Started system : systems) {
            fill(system);
            try (Closeable _ = BenchNetwork.withoutDelay()) {
                warmUp(
                        system,
                        trials.stream().filter(trial -> trial.system().equals(system)).toList());
            }
        }
        out.accept(ResultTable.roundHeader());
        for (Trial trial : Comparison.alternating(trials, plan.rounds())) {
            measure(trial);
        }
        List<IdleCpu> idle =
                IdleCpu.of(systems.stream().map(one -> one.running).toList(), plan.quietMax());
        for (int i = 0; i < systems.size(); i++) {
            Started system = systems.get(i);
            out.accept(
                    "%s idle: %.2f %% of a processor per node%s"
                            .formatted(
                                    system.subject.system(),
                                    idle.get(i).percent(),
                                    idle.get(i).wasQuiet()
                                            ? ""
                                            : ", with JIT compilation or compaction"));
            for (Measurement record : system.records) {
                records.add(record.with(idle.get(i).percent(), system.startSeconds));
            }
        }
    }

    private void fill(Started system) throws IOException {
        if (plan.fill() == LoadPlan.Fill.NONE) {
            return;
        }
        LoadTarget target = system.running.targets().getFirst();
        UsageMeter meter = new UsageMeter(system.running.pids());
        int keys = plan.data().keys();
        out.accept("%s: writing %d keys ...".formatted(target.system(), keys));
        Sample sample =
                target.fill(meter, done -> out.accept("  %d %%".formatted(100L * done / keys)));
        if (plan.fill() == LoadPlan.Fill.MEASURED) {
            out.accept(
                    "  %.1f MiB/s"
                            .formatted(sample.opsPerS() * plan.data().valueBytes() / (1 << 20)));
            add(new Trial(system, target, new Load(Load.LOOP, "fill", 0, 0)), sample, meter);
        }
    }

    private void warmUp(Started system, List<Trial> trials) throws IOException {
        out.accept(
                "%s, %d groups: warming up ...".formatted(system.subject.system(), system.groups));
        Optional<Duration> time = system.subject.warmUp(plan.warmUp());
        if (time.isEmpty()) {
            Map<String, Trial> largest = new LinkedHashMap<>();
            trials.stream()
                    .sorted(Comparator.comparingInt(trial -> -trial.load().outstanding()))
                    .forEach(trial ->
                            largest.putIfAbsent(
                                    trial.target().system() + " " + trial.load().operation(),
                                    trial));
            for (Trial trial : largest.values()) {
                WarmUp.untilSteady(trial::warm);
            }
        }
        WarmUp.during(
                time.orElse(Duration.ZERO),
                trials.stream().<WarmUp.Step>map(trial -> trial::warm).toList());
    }

    private void measure(Trial trial) {
        Started system = trial.system();
        String name = trial.target().system();
        List<Long> pids = system.running.pids();
        boolean byThread = plan.byThread() && ResultTable.isQuorate(name);
        UsageMeter meter = byThread ? UsageMeter.byThread(pids) : new UsageMeter(pids);
        Sample sample;
        try {
            sample = trial.target().run(trial.load(), plan.settle(), plan.measured(), meter);
        } catch (IOException e) {
            throw new CommandFailure(
                    "%s failed under %s: %s"
                            .formatted(name, trial.load().operation(), e.getMessage()));
        }
        add(trial, sample, meter);
        if (byThread) {
            profiles.merge(
                    trial,
                    new ThreadProfile(
                            name,
                            system.groups,
                            trial.load(),
                            pids,
                            meter.threadTimes(),
                            sample.requests()),
                    ThreadProfile::plus);
        }
    }

    private void add(Trial trial, Sample sample, UsageMeter meter) {
        Measurement record =
                sample.measurement(
                        trial.target().system(),
                        trial.system().groups,
                        trial.load(),
                        plan.data().valueBytes(),
                        meter);
        trial.system().records.add(record);
        out.accept(ResultTable.roundLine(record));
        if (sample.errors() > 0 && !sample.lastError().isEmpty()) {
            out.accept("  last error: " + sample.lastError());
        }
    }
}
