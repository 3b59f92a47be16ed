package dev.quorate.internal.node.call;

import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.BackfillReport;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What group 0 records about the changes of data that a program's nodes make together: backfills,
/// and the retirement of fields (rules V6 and V7). Immutable.
///
/// It is one value of the registry, and each change is conditional on the whole. So the start of an
/// earlier program and the end of a backfill have an order, and the later one sees the other.
///
/// @param nodes the steps that the program of each node has
/// @param backfills those that have begun
/// @param dropped the retired fields that writes leave out
public record ProgramRecord(
        SortedMap<Long, SortedSet<Step>> nodes,
        SortedMap<Step, BackfillProgress> backfills,
        SortedSet<Step> dropped) {
    /// A cluster whose programs have had no such steps.
    public static final ProgramRecord NONE =
            new ProgramRecord(new TreeMap<>(), new TreeMap<>(), new TreeSet<>());

    private static final RegistryKey KEY = new RegistryKey(ProgramSchemas.KIND, "rollout", "");

    /// A backfill, or the retirement of a field.
    ///
    /// @param name of the backfill, or the path of the field
    public record Step(String type, boolean isBackfill, String name) implements Comparable<Step> {
        private static final Comparator<Step> ORDER =
                Comparator.comparing(Step::type)
                        .thenComparing(Step::isBackfill)
                        .thenComparing(Step::name);

        /// The step of a backfill.
        public static Step backfill(String type, String name) {
            return new Step(type, /* isBackfill= */ true, name);
        }

        static Step field(String type, String path) {
            return new Step(type, /* isBackfill= */ false, path);
        }

        @Override
        public int compareTo(Step other) {
            return ORDER.compare(this, other);
        }

        private void write(BytesWriter out) {
            out.text(type).u8(isBackfill ? 1 : 0).text(name);
        }

        private static Step read(BytesReader in) {
            return new Step(in.text(), in.below(2) == 1, in.text());
        }
    }

    /// What a program declares.
    ///
    /// @param steps its backfills and retired fields
    /// @param renamed the fields that it drops at once
    record Program(
            Set<String> types, SortedSet<Step> steps, Set<Step> required, Set<Step> renamed) {
        boolean lacks(Step backfill) {
            return types.contains(backfill.type())
                    && !steps.contains(backfill)
                    && !required.contains(backfill);
        }
    }

    /// The record in a view.
    public static ProgramRecord in(MetadataView view) {
        RegistryValue stored = view.registry().value(KEY);
        return stored == null ? NONE : decode(stored.content());
    }

    /// The entry that stores this record, unless that has changed since the view.
    public MetadataEntry entryAfter(MetadataView view) {
        return new ServiceVersions(view).replacement(KEY, encode());
    }

    /// Why a program must not run on data with this record.
    ///
    /// @param hasData tests the name of a type
    List<String> unmet(Program program, Predicate<String> hasData) {
        return program.required().stream()
                .filter(step -> hasData.test(step.type()) && !hasEnded(step))
                .sorted()
                .map(step ->
                        ("entity %s requires the backfill %s, which has not ended: run the program"
                             + " that has it on all nodes, until `quorate entity` shows its end")
                                .formatted(step.type(), step.name()))
                .toList();
    }

    /// Why a program is too early for this cluster.
    List<String> passed(Program program) {
        return backfills.entrySet().stream()
                .filter(one ->
                        one.getValue().state() == BackfillProgress.State.FINAL
                                && program.lacks(one.getKey()))
                .map(one ->
                        ("a program that requires the backfill %2$s of entity %1$s has run, and"
                             + " this one may write what that has changed: run a later program, or"
                             + " add requires(\"%2$s\")")
                                .formatted(one.getKey().type(), one.getKey().name()))
                .toList();
    }

    /// Whether a program may rely on a backfill.
    public boolean hasEnded(Step backfill) {
        BackfillProgress progress = backfills.get(backfill);
        return progress != null && progress.state() != BackfillProgress.State.RUNNING;
    }

    /// The record that must be stored before a node runs a program.
    ProgramRecord started(long node, Program program, Collection<Long> members) {
        SortedMap<Step, BackfillProgress> next = new TreeMap<>(backfills);
        next.keySet().removeIf(program::lacks); // its handlers write the former form again
        program.required()
                .forEach(step -> next.put(step, BackfillProgress.of(BackfillProgress.State.FINAL)));
        SortedMap<Long, SortedSet<Step>> declared = new TreeMap<>(nodes);
        declared.keySet().retainAll(members);
        declared.put(node, program.steps());
        declared.values().removeIf(Set::isEmpty);
        SortedSet<Step> gone = new TreeSet<>(dropped);
        gone.addAll(program.renamed());
        return new ProgramRecord(declared, next, gone);
    }

    /// The members whose programs lack a step.
    public List<Long> lacking(Step step, Collection<Long> members) {
        return members.stream()
                .filter(node ->
                        !nodes.getOrDefault(node, Collections.emptySortedSet()).contains(step))
                .toList();
    }

    /// The first backfill of a type that has not ended; null if there is none, or it must wait for
    /// a member.
    public @Nullable Step due(EntityType type, Collection<Long> members) {
        for (Backfill declared : type.changes().backfills()) {
            Step step = Step.backfill(type.name(), declared.name());
            boolean isEverywhere = lacking(step, members).isEmpty();
            BackfillProgress progress = backfills.get(step);
            if (progress == null
                    || progress.state() == BackfillProgress.State.RUNNING
                    || progress.state() == BackfillProgress.State.RESTORED) {
                return isEverywhere ? step : null;
            }
        }
        return null;
    }

    /// The backfills that have begun, or that a node has.
    public List<BackfillReport> report(Collection<Long> members) {
        Set<Step> all = new TreeSet<>(backfills.keySet());
        nodes.values().forEach(steps -> steps.stream().filter(Step::isBackfill).forEach(all::add));
        return all.stream()
                .map(step -> {
                    BackfillProgress progress = backfills.get(step);
                    return new BackfillReport(
                            step.type(),
                            step.name(),
                            progress == null ? "waiting" : progress.label(),
                            progress == null ? 0 : progress.percent(),
                            progress == null ? 0 : progress.failed(),
                            hasEnded(step) ? List.of() : lacking(step, members));
                })
                .toList();
    }

    /// The nodes for which a step waits.
    public static List<Long> membersIn(MetadataView view) {
        return view.topology().nodes().stream()
                .filter(node -> node.state() != NodeState.DECOMMISSIONED)
                .map(node -> node.id().value())
                .toList();
    }

    /// The record with the progress of a backfill.
    public ProgramRecord with(Step backfill, BackfillProgress progress) {
        SortedMap<Step, BackfillProgress> next = new TreeMap<>(backfills);
        next.put(backfill, progress);
        return new ProgramRecord(nodes, next, dropped);
    }

    /// The record in which those of some retired fields are dropped that all members have retired.
    ProgramRecord dropping(Collection<Step> fields, Collection<Long> members) {
        SortedSet<Step> gone = new TreeSet<>(dropped);
        gone.addAll(
                fields.stream()
                        .filter(step -> lacking(step, members).isEmpty())
                        .filter(step -> !hasOpenBackfill(step.type()))
                        .toList());
        return new ProgramRecord(nodes, backfills, gone);
    }

    /// A backfill on JSON may still need a retired field.
    private boolean hasOpenBackfill(String type) {
        return nodes.values().stream()
                .flatMap(Set::stream)
                .anyMatch(step -> step.isBackfill() && step.type().equals(type) && !hasEnded(step));
    }

    Set<String> droppedIn(String type) {
        return dropped.stream()
                .filter(step -> step.type().equals(type))
                .map(Step::name)
                .collect(Collectors.toSet());
    }

    /// The record after all entities of a type were deleted.
    ProgramRecord without(String type) {
        SortedMap<Step, BackfillProgress> next = new TreeMap<>(backfills);
        next.keySet().removeIf(step -> step.type().equals(type));
        SortedSet<Step> gone = new TreeSet<>(dropped);
        gone.removeIf(step -> step.type().equals(type));
        return new ProgramRecord(nodes, next, gone);
    }

    /// What a backup carries.
    ProgramRecord forBackup() {
        SortedMap<Step, BackfillProgress> ended = new TreeMap<>(backfills);
        ended.keySet().removeIf(step -> !hasEnded(step));
        ended.replaceAll((_, own) ->
                own.state() == BackfillProgress.State.FINAL
                        ? own
                        : BackfillProgress.of(BackfillProgress.State.RESTORED));
        return new ProgramRecord(new TreeMap<>(), ended, dropped);
    }

    /// The record for the data of a backup, which this program is fit to read.
    ProgramRecord restoring(ProgramRecord carried, Program program, Collection<Long> members) {
        SortedMap<Step, BackfillProgress> next = new TreeMap<>(carried.backfills);
        next.entrySet()
                .removeIf(one ->
                        one.getValue().state() != BackfillProgress.State.FINAL
                                && !lacking(one.getKey(), members).isEmpty());
        backfills.forEach((step, own) -> {
            if (own.state() == BackfillProgress.State.FINAL
                    && (carried.hasEnded(step) || program.required().contains(step))) {
                next.put(step, own);
            }
        });
        SortedSet<Step> gone = new TreeSet<>(dropped);
        gone.addAll(carried.dropped);
        return new ProgramRecord(nodes, next, gone);
    }

    Bytes encode() {
        BytesWriter out = new BytesWriter().i32(nodes.size());
        nodes.forEach((node, steps) -> write(steps, out.i64(node)));
        out.i32(backfills.size());
        backfills.forEach((step, progress) -> {
            step.write(out);
            progress.write(out);
        });
        write(dropped, out);
        return Deflation.deflate(out.finish());
    }

    private static void write(Set<Step> steps, BytesWriter out) {
        out.i32(steps.size());
        steps.forEach(step -> step.write(out));
    }

    static ProgramRecord decode(Bytes stored) {
        BytesReader in = new BytesReader(Deflation.inflate(stored));
        SortedMap<Long, SortedSet<Step>> nodes = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            nodes.put(in.i64(), readSteps(in));
        }
        SortedMap<Step, BackfillProgress> backfills = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            backfills.put(Step.read(in), BackfillProgress.read(in));
        }
        return new ProgramRecord(nodes, backfills, readSteps(in));
    }

    private static SortedSet<Step> readSteps(BytesReader in) {
        SortedSet<Step> steps = new TreeSet<>();
        for (int left = in.count(1); left > 0; left--) {
            steps.add(Step.read(in));
        }
        return steps;
    }
}
