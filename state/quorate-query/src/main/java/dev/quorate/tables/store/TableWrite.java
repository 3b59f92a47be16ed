package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.RejectedException;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One write of a [TableClient]. It divides keys into commands, declares the table if a vShard asks
/// for that, and bisects a refused command until only the offending `{tag}`s fail.
final class TableWrite {
    /// The rows of a `{tag}` stay in one command up to this size.
    private static final int COMMAND_BYTES_MAX = 2 << 20;

    /// Only concurrent drops make a write declare its table more than once.
    private static final int DECLARATIONS_MAX = 5;

    /// The keys of one command.
    private record Batch(VShardId vshard, List<String> keys) {}

    private final TablePort port;
    private final TableCatalog catalog;
    private final IndexingPace pace;
    private final Table table;
    private final List<WriteFailed.Part> failed = new ArrayList<>();
    private int declarations;
    private boolean hasWritten;

    TableWrite(TablePort port, TableCatalog catalog, IndexingPace pace, Table table) {
        this.pace = pace;
        this.port = port;
        this.catalog = catalog;
        this.table = table;
    }

    /// @param rows encoded, by key
    void put(Map<String, Bytes> rows) {
        table.requireStorable();
        Function<String, Bytes> row = key -> Objects.requireNonNull(rows.get(key));
        send(
                batches(rows.keySet(), key -> row.apply(key).length()),
                batch ->
                        List.of(
                                new TableChange.Put(
                                        table, batch.keys().stream().map(row).toList())),
                /* creates= */ true);
    }

    void delete(Collection<String> keys) {
        send(
                batches(keys, key -> Integer.BYTES + 3 * key.length()),
                batch -> List.of(new TableChange.Delete(table.name(), batch.keys())),
                /* creates= */ false);
    }

    void toAll(Function<VShardId, List<TableChange>> changes) {
        send(
                port.vshards().toList().stream()
                        .map(vshard -> new Batch(vshard, List.of()))
                        .toList(),
                batch -> changes.apply(batch.vshard()),
                /* creates= */ true);
    }

    /// The `{tag}` of a key, or the key if it has none.
    static String tagOf(String key) {
        int open = key.indexOf('{');
        int close = open < 0 ? -1 : key.indexOf('}', open);
        return close > open + 1 ? key.substring(open, close + 1) : key;
    }

    /// Divides keys by vShard and size, between tags where it can.
    private List<Batch> batches(Collection<String> keys, ToIntFunction<String> size) {
        int commandBytes = IndexingPace.firstBytes(table);
        Map<VShardId, List<String>> vshards = new TreeMap<>();
        keys.forEach(key ->
                vshards.computeIfAbsent(Table.vshardOf(key), _ -> new ArrayList<>()).add(key));
        List<Batch> batches = new ArrayList<>();
        vshards.forEach((vshard, all) -> {
            if (all.stream().mapToLong(size::applyAsInt).sum() > commandBytes) {
                all.sort(Comparator.comparing(TableWrite::tagOf));
            }
            for (int from = 0, to = 0; from < all.size(); from = to) {
                for (long bytes = 0;
                        to < all.size()
                                && (bytes < commandBytes
                                        || (bytes < COMMAND_BYTES_MAX
                                                && tagOf(all.get(to))
                                                        .equals(tagOf(all.get(to - 1)))));
                        to++) {
                    bytes += Integer.BYTES + size.applyAsInt(all.get(to));
                }
                batches.add(new Batch(vshard, List.copyOf(all.subList(from, to))));
            }
        });
        return batches;
    }

    private void send(
            List<Batch> batches, Function<Batch, List<TableChange>> changes, boolean creates) {
        List<Batch> open = batches;
        while (!open.isEmpty()) {
            List<Outcome> outcomes =
                    pace.send(
                            table,
                            open.stream()
                                    .map(batch -> command(batch.vshard(), changes.apply(batch)))
                                    .toList());
            List<Batch> again = new ArrayList<>();
            List<Batch> undeclared = new ArrayList<>();
            for (int i = 0; i < open.size(); i++) {
                Batch batch = open.get(i);
                Outcome outcome = CommandWindow.checked(outcomes.get(i));
                if (outcome instanceof Outcome.Applied) {
                    hasWritten = true;
                } else if (!(outcomes.get(i) instanceof Outcome.Applied refusal)) {
                    fail(batch, outcome);
                } else if (refusal.result().equals(TableCommand.UNDECLARED)) {
                    undeclared.add(batch);
                } else {
                    again.addAll(bisect(batch, outcome));
                }
            }
            if (!undeclared.isEmpty() && declare(undeclared, creates)) {
                again.addAll(undeclared);
            }
            open = again;
        }
        if (!failed.isEmpty()) {
            throw new WriteFailed(failed);
        }
    }

    private TableCommand command(VShardId vshard, List<TableChange> changes) {
        boolean isPerColumn =
                changes.getFirst() instanceof TableChange.Floor floor && floor.isPerColumn();
        return new TableCommand(
                isPerColumn ? ClusterVersion.V6 : ClusterVersion.V5,
                vshard,
                changes.getFirst() instanceof TableChange.Put
                        ? changes
                        : Stream.concat(Stream.of(new TableChange.Expect(table)), changes.stream())
                                .toList());
    }

    /// The halves of a refused batch; none if it has one tag, which then fails.
    private List<Batch> bisect(Batch batch, Outcome refusal) {
        List<String> tags = batch.keys().stream().map(TableWrite::tagOf).distinct().toList();
        if (tags.size() <= 1) {
            fail(batch, refusal);
            return List.of();
        }
        Set<String> first = new HashSet<>(tags.subList(0, tags.size() / 2));
        return batch.keys().stream()
                .collect(Collectors.partitioningBy(key -> first.contains(tagOf(key))))
                .values()
                .stream()
                .map(keys -> new Batch(batch.vshard(), keys))
                .toList();
    }

    /// @return whether to repeat the batches
    private boolean declare(List<Batch> waiting, boolean creates) {
        Outcome.Rejected cause;
        try {
            if (++declarations <= DECLARATIONS_MAX) {
                return catalog.declare(table, creates);
            }
            cause =
                    notDeclared(
                            Outcome.Code.CHANGE_UNDER_WAY,
                            "other clients keep dropping it",
                            Outcome.Cause.OTHER);
        } catch (QueryFailure mismatch) {
            cause = mismatch.outcome();
            if (!hasWritten && failed.isEmpty()) {
                throw new RejectedException(cause);
            }
        } catch (RejectedException unread) {
            cause =
                    notDeclared(
                            unread.outcome().code(),
                            unread.outcome().sentence(),
                            unread.outcome().cause());
        } catch (WriteFailed unwritten) {
            cause =
                    notDeclared(
                            Outcome.Code.CHANGE_UNDER_WAY,
                            String.valueOf(unwritten.getMessage()),
                            Outcome.Cause.OTHER);
        }
        for (Batch batch : waiting) {
            fail(batch, cause);
        }
        return false;
    }

    private Outcome.Rejected notDeclared(Outcome.Code code, String why, Outcome.Cause cause) {
        return new Outcome.Rejected(
                code,
                Outcome.Retry.LATER,
                null,
                "the declaration of "
                        + table.name()
                        + " is not stored in all vShards yet, so write again: "
                        + why,
                cause);
    }

    private void fail(Batch batch, Outcome outcome) {
        failed.add(new WriteFailed.Part(batch.vshard(), batch.keys(), outcome));
    }
}
