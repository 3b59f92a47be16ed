package dev.quorate.app.output;

import dev.quorate.internal.admin.http.ChecksDocument;
import dev.quorate.internal.admin.http.ChecksDocument.CheckedGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The output of `quorate check`.
///
/// @param repaired the groups whose repair the command has requested
public record CheckReport(List<CheckedGroup> groups, List<Long> repaired) {
    private static final int DIFFERENT = 3;
    private static final int INCOMPLETE = 4;

    public int exitCode() {
        if (groups.stream().anyMatch(group -> !group.mismatches().isEmpty())) {
            return DIFFERENT;
        }
        return groups.stream().allMatch(this::isComplete) ? 0 : INCOMPLETE;
    }

    private boolean isComplete(CheckedGroup group) {
        ChecksDocument.LastRepair repair = repairOf(group);
        return group.result().equals("equal") && (repair == null || repair.failure().isEmpty());
    }

    private ChecksDocument.@Nullable LastRepair repairOf(CheckedGroup group) {
        return repaired.contains(group.group()) ? group.repair() : null;
    }

    /// One line per group, then the details.
    public String table() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "RESULT", "INDEX", "COMPARED"));
        StringBuilder notes = new StringBuilder();
        for (CheckedGroup group : groups) {
            String compared =
                    group.compared().stream()
                            .map(node -> "n" + node)
                            .collect(Collectors.joining(" "));
            rows.add(
                    List.of(
                            Long.toString(group.group()),
                            group.result(),
                            group.waits() ? "-" : Long.toString(group.logIndex()),
                            group.waits() ? "-" : compared));
            notes(group)
                    .forEach(
                            note -> notes.append("Group %d: %s.\n".formatted(group.group(), note)));
        }
        return SecurityTables.table(rows) + "\n" + notes + summary() + "\n";
    }

    private List<String> notes(CheckedGroup group) {
        List<String> notes = new ArrayList<>();
        group.mismatches().forEach(one -> notes.add("replicas differ in the " + one.message()));
        if (group.waits()) {
            notes.add("no replica was compared, because the group has no leader");
            return notes;
        }
        group.notCompared()
                .forEach(one ->
                        notes.add("n%d was not compared: %s".formatted(one.node(), one.reason())));
        if (!group.dataCompared() && !group.compared().isEmpty()) {
            notes.add("the data was not compared, because the state machine has no scan()");
        }
        if (group.compared().size() == 1 && group.notCompared().isEmpty()) {
            notes.add("it has only one replica");
        }
        ChecksDocument.LastRepair repair = repairOf(group);
        if (repair != null) {
            notes.add(
                    repair.failure().isEmpty()
                            ? "rebuilt from n%d; the other nodes keep their previous states in %s"
                                    .formatted(repair.from(), repair.file())
                            : "the repair has failed: " + repair.failure());
        } else if (!repaired.isEmpty()) {
            notes.add("not repaired, because that node has no replica of it");
        }
        return notes;
    }

    private String summary() {
        return switch (exitCode()) {
            case DIFFERENT ->
                    "Replicas differ, and the majority may be wrong. Find the node with the right"
                            + " data, then run `quorate check --repair --from NODE`.";
            case INCOMPLETE -> "No mismatch was found, but the check is incomplete.";
            default ->
                    groups.stream().allMatch(group -> group.compared().size() == 1)
                            ? "Nothing was compared, because each group has only one replica."
                            : "The replicas are equal.";
        };
    }
}
