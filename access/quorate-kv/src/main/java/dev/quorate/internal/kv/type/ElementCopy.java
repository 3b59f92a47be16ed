package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.HeldKeys;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RankIndex;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Copies the elements of a key, for `COPY` and for `RENAME` between slots.
final class ElementCopy {

    private static final int ROW_BYTES = 32;

    private record Element(Bytes name, Bytes value) {}

    private final Keyspace keys;
    private final Bytes from;
    private final Cell cell;

    /// Size from which on a transaction writes the elements ahead of its commit.
    private final long largeBytes;

    private final Set<Long> streamGroups = new HashSet<>();

    ElementCopy(Invocation call, Bytes from, Cell cell) {
        this.keys = call.keys();
        this.largeBytes = Math.min(call.valueBytesMax(), Limits.SMALL_VALUE_BYTES_MAX) / 2;
        this.from = from;
        this.cell = cell;
    }

    /// Writes the elements for another key, and returns the value to which that must be set.
    Cell under(Bytes to, long now) {
        if (!cell.isCollection()) {
            return cell;
        }
        HeldKeys held = keys.held();
        if (held != null && isLarge()) {
            return staged(held.stage(to));
        }
        boolean isSorted = cell.kind() == Cell.SORTED_SET;
        Cell target = cell.withStamp(keys.newStamps(to, now, isSorted ? 2 : 1));
        // reads all, which may be too much, before it writes
        List<Element> found = elements(cell);
        List<Element> byScore = isSorted ? elements(cell.byScore()) : List.of();
        List<Element> index = hasIndex() ? elements(cell.index()) : List.of();
        index.forEach(one -> keys.elements().putField(to, target.index(), one.name(), one.value()));
        found.forEach(one -> keys.elements().putField(to, target, one.name(), one.value()));
        byScore.forEach(
                one -> keys.elements().putField(to, target.byScore(), one.name(), one.value()));
        return target;
    }

    private boolean hasIndex() {
        return RankIndex.of(keys, from, cell).exists();
    }

    private boolean isLarge() {
        if (cell.fields() * ROW_BYTES > largeBytes) {
            return true;
        }
        long[] bytes = {0};
        keys.elements()
                .visitAllFields(
                        from,
                        cell,
                        (name, value) -> {
                            bytes[0] += (long) ROW_BYTES + name.length() + value.length();
                            return bytes[0] <= largeBytes;
                        });
        return bytes[0] > largeBytes;
    }

    private Cell staged(HeldKeys.Stage stage) {
        Cell target = cell.withStamp(stage.stamp());
        stagePart(stage, cell, target);
        if (cell.kind() == Cell.SORTED_SET) {
            stagePart(stage, cell.byScore(), target.byScore());
        }
        if (hasIndex()) {
            stagePart(stage, cell.index(), target.index());
        }
        stage.finish();
        return target;
    }

    private void stagePart(HeldKeys.Stage stage, Cell part, Cell target) {
        keys.elements()
                .visitAllFields(
                        from,
                        part,
                        (name, value) -> {
                            if (isInUse(name, value)) {
                                stage.add(target.stamp(), name, value);
                            }
                            return true;
                        });
    }

    private List<Element> elements(Cell part) {
        List<Element> found = new ArrayList<>();
        Elements limits = new Elements(keys);
        Elements.Collected size = new Elements.Collected(keys.semantics());
        keys.elements()
                .visitFields(
                        from,
                        part,
                        Bytes.EMPTY,
                        (name, value) -> {
                            if (isInUse(name, value)) {
                                found.add(new Element(name, value));
                            }
                            return size.addMoved(limits, name, value);
                        });
        return found;
    }

    /// Removed groups of a stream leave rows that are swept later. The groups sort before these.
    private boolean isInUse(Bytes name, Bytes value) {
        if (cell.kind() != Cell.STREAM) {
            return true;
        }
        streamGroups.add(StreamRows.numberOfGroup(name, value));
        long group = StreamRows.groupOfPart(name);
        return group < 0 || streamGroups.contains(group);
    }
}
