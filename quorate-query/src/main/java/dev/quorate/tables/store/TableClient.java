package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.node.Quorate;
import dev.quorate.node.Session;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.service.ServiceAnswer;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;

/// Writes the rows of [Tables] from any node. Each part of a write is applied exactly once. Rows of
/// one call that share a `{tag}` are written together, up to 1 MiB. Methods block; thread-safe.
///
/// Methods throw an [InvalidInput] before they write anything, or a [WriteFailed].
public final class TableClient {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int COMMAND_BYTES = 1 << 20;

    /// A command has up to [#COMMAND_BYTES] of rows, twice, and one more row.
    private static final int ROW_BYTES_MAX = 1_900_000;

    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;
    private static final int LOAD_BYTES = 16 << 20;

    record Lookup(Table table, String key) {}

    static final GatherOperation<TableView, Lookup, List<Bytes>> GET =
            GatherOperation.of(
                    "quorate.tables.get",
                    TableView.class,
                    Formats.of(
                            (out, lookup) -> lookup.table().writeTo(out).text(lookup.key()),
                            in -> new Lookup(Table.read(in), in.text())),
                    Formats.LIST,
                    (view, _, lookup, _) -> {
                        Tuple row = view.find(lookup.table(), lookup.key());
                        return row == null ? List.of() : List.of(row.encode());
                    },
                    (_, left, right) -> left.isEmpty() ? right : left);

    /// One command.
    private record Batch(VShardId vshard, List<String> keys, Bytes command) {}

    private final Quorate node;
    private final Session session;

    /// Creates a client.
    public TableClient(Quorate node) {
        this.node = node;
        session = node.shards().session();
    }

    /// The row with a key, read linearizably.
    public Optional<Row> get(Table table, String key) {
        return node.queries().call(Table.vshardOf(key), GET, new Lookup(table, key)).stream()
                .findFirst()
                .map(row -> new Row(table.columns(), Values.decode(row)));
    }

    /// Adds or replaces a row.
    public void put(Table table, Row row) {
        put(table, List.of(row));
    }

    /// Adds or replaces rows; of several with one key, the last one counts.
    public void put(Table table, Collection<Row> rows) {
        Map<String, Bytes> encoded = new LinkedHashMap<>();
        rows.forEach(row -> encoded.put(row.key(), encode(table, row)));
        putEncoded(table, encoded);
    }

    /// Like [#put(Table, Collection)], for any number of rows, which are written 16 MiB at a time.
    /// After an exception, earlier parts remain.
    ///
    /// @param progress gets the number of rows so far, after each part
    public void load(Table table, Iterator<Row> rows, LongConsumer progress) {
        long count = 0;
        while (rows.hasNext()) {
            Map<String, Bytes> part = new LinkedHashMap<>();
            for (long bytes = 0; bytes < LOAD_BYTES && rows.hasNext(); count++) {
                Row row = rows.next();
                Bytes encoded = encode(table, row);
                part.put(row.key(), encoded);
                bytes += 128 + encoded.length();
            }
            putEncoded(table, part);
            progress.accept(count);
        }
    }

    private static Bytes encode(Table table, Row row) {
        Bytes encoded = row.as(table).values().encode();
        InvalidInput.requireRange(
                "bytes of row \"" + row.key() + "\"", encoded.length(), 0, ROW_BYTES_MAX);
        return encoded;
    }

    private void putEncoded(Table table, Map<String, Bytes> rows) {
        table.requireStorable();
        Function<String, Bytes> row = key -> Objects.requireNonNull(rows.get(key));
        send(
                batches(
                        rows.keySet(),
                        key -> row.apply(key).length(),
                        keys -> new TableChange.Put(table, keys.stream().map(row).toList())));
    }

    /// Removes the rows with these keys, if there are any.
    public void delete(Table table, Collection<String> keys) {
        keys.forEach(Column.string(Column.KEY)::check);
        send(
                batches(
                        keys,
                        key -> Integer.BYTES + 3 * key.length(),
                        part -> new TableChange.Delete(table.name(), part)));
    }

    /// Sets a lower bound for an integer column: later writes of rows below it are refused. The
    /// bound can only be raised.
    public void refuseBelow(Table table, String column, long least) {
        sendToAll(table, column, least, floor -> List.of(floor));
    }

    /// Like [#refuseBelow], and removes such rows.
    public void deleteBelow(Table table, String column, long least) {
        sendToAll(table, column, least, floor -> List.of(floor, new TableChange.Purge(floor)));
    }

    private void sendToAll(
            Table table,
            String column,
            long least,
            Function<TableChange.Floor, List<TableChange>> changes) {
        table.column(column).check(least);
        send(
                VShardId.all().stream()
                        .map(vshard ->
                                new Batch(
                                        vshard,
                                        List.of(),
                                        new TableCommand(
                                                        vshard,
                                                        changes.apply(
                                                                new TableChange.Floor(
                                                                        vshard,
                                                                        table.name(),
                                                                        column,
                                                                        least)))
                                                .encode()))
                        .toList());
    }

    /// The `{tag}` of a key, or the key if it has none.
    static String tagOf(String key) {
        int open = key.indexOf('{');
        int close = open < 0 ? -1 : key.indexOf('}', open);
        return close > open + 1 ? key.substring(open, close + 1) : key;
    }

    /// Divides keys by vShard and size, between tags where it can.
    private static List<Batch> batches(
            Collection<String> keys,
            ToIntFunction<String> size,
            Function<List<String>, TableChange> change) {
        Map<VShardId, List<String>> vshards = new TreeMap<>();
        keys.forEach(key ->
                vshards.computeIfAbsent(Table.vshardOf(key), _ -> new ArrayList<>()).add(key));
        List<Batch> batches = new ArrayList<>();
        vshards.forEach((vshard, all) -> {
            if (all.stream().mapToLong(size::applyAsInt).sum() > COMMAND_BYTES) {
                all.sort(Comparator.comparing(TableClient::tagOf));
            }
            for (int from = 0, to = 0; from < all.size(); from = to) {
                for (long bytes = 0;
                        to < all.size()
                                && (bytes < COMMAND_BYTES
                                        || (bytes < 2 * COMMAND_BYTES
                                                && tagOf(all.get(to))
                                                        .equals(tagOf(all.get(to - 1)))));
                        to++) {
                    bytes += Integer.BYTES + size.applyAsInt(all.get(to));
                }
                List<String> part = List.copyOf(all.subList(from, to));
                batches.add(
                        new Batch(
                                vshard,
                                part,
                                new TableCommand(vshard, List.of(change.apply(part))).encode()));
            }
        });
        return batches;
    }

    private void send(List<Batch> batches) {
        ArrayDeque<CompletableFuture<Outcome>> inFlight = new ArrayDeque<>();
        List<WriteFailed.Part> failed = new ArrayList<>();
        long bytes = 0;
        for (int sent = 0, done = 0; done < batches.size(); ) {
            if (sent < batches.size() && bytes < IN_FLIGHT_BYTES_MAX) {
                Batch batch = batches.get(sent++);
                bytes += batch.command().length();
                inFlight.add(session.submit(batch.vshard(), batch.command(), DEADLINE));
            } else {
                Batch batch = batches.get(done++);
                bytes -= batch.command().length();
                Outcome outcome = checked(inFlight.remove().join());
                if (!(outcome instanceof Outcome.Applied)) {
                    failed.add(new WriteFailed.Part(batch.vshard(), batch.keys(), outcome));
                }
            }
        }
        if (!failed.isEmpty()) {
            throw new WriteFailed(failed);
        }
    }

    private static Outcome checked(Outcome outcome) {
        return outcome instanceof Outcome.Applied applied
                        && ServiceAnswer.decode(applied.result())
                                instanceof ServiceAnswer.Refused(String message)
                ? new Outcome.Rejected(Outcome.Code.REFUSED, Outcome.Retry.NEVER, null, message)
                : outcome;
    }
}
