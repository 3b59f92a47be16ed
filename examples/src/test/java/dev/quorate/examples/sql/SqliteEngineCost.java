package dev.quorate.examples.sql;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.engine.RowEngine;
import dev.quorate.examples.sql.SqlSchema.Column;
import dev.quorate.examples.sql.SqlSchema.Table;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.node.Quorate;
import dev.quorate.node.Session;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;

/// Prints the write rate of a [SqliteEngine] as a [RowEngine], and as a plain [StateMachine]
/// without moves, snapshots or backups. Both run on a single node in this process, in alternating
/// rounds.
///
/// Arguments: an empty directory, and the number of rounds.
final class SqliteEngineCost {
    private static final int CALLERS = 64;
    private static final int KEYS = 100_000;
    private static final Duration ROUND = Duration.ofSeconds(2);

    private SqliteEngineCost() {}

    public static void main(String[] args) {
        SqlSchema schema = new SqlSchema();
        Table table = new Table("t", 1, List.of(new Column("id", 1), new Column("n", 1)));
        schema.changed(new CatalogChange(1, 1, SqlSchema.FORMAT.encode(table), /* author= */ null));
        StateMachineFactory plain =
                group -> {
                    Path files = Path.of(args[0], group.toString());
                    var _ = files.toFile().mkdirs();
                    return new PlainMachine(new SqliteEngine(files, schema));
                };
        try (Quorate rows =
                        Quorate.startSingle(Path.of(args[0], "rows"), SqlDatabase.engines(schema));
                Quorate control = Quorate.startSingle(Path.of(args[0], "plain"), plain)) {
            double[] sums = new double[2];
            int rounds = Integer.parseInt(args[1]);
            for (int round = -rounds; round < rounds; round++) { // the first half warms up
                long own = writes(rows);
                long other = writes(control);
                sums[0] += round < 0 ? 0 : own;
                sums[1] += round < 0 ? 0 : other;
                IO.println(
                        "RowEngine %d/s, StateMachine %d/s"
                                .formatted(own / ROUND.toSeconds(), other / ROUND.toSeconds()));
            }
            IO.println("ratio %.2f".formatted(sums[0] / sums[1]));
        }
    }

    private static long writes(Quorate node) {
        Session session = node.shards().session();
        long endNanos = System.nanoTime() + ROUND.toNanos();
        LongAdder done = new LongAdder();
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int caller = 0; caller < CALLERS; caller++) {
                callers.execute(() -> {
                    RandomGenerator random = new SplittableRandom();
                    while (System.nanoTime() - endNanos < 0) {
                        String id = "k" + random.nextInt(KEYS);
                        byte[] command =
                                new SqlRequest.Put("t", 1, List.of(id, "" + random.nextInt()))
                                        .encode();
                        done.add(
                                session.write(SqlRequest.keyOf("t", id), command)
                                                instanceof Outcome.Applied
                                        ? 1
                                        : 0);
                    }
                });
            }
        }
        return done.sum();
    }

    /// Stores the kept results and the applied index, which every machine must.
    private static final class PlainMachine implements StateMachine, RowEngine.Execution {
        private final RowEngine engine;
        private long applied;
        private long durable;

        PlainMachine(RowEngine engine) {
            this.engine = engine;
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            List<Bytes> results = new ArrayList<>();
            for (Command one : commands) {
                results.add(
                        one.command().isEmpty()
                                ? Bytes.EMPTY
                                : engine.execute(one.command(), this));
                one.forget().forEach(name -> engine.remove(RowEngine.OPAQUE, name));
                Bytes name = one.rememberAs();
                if (name != null) {
                    engine.put(RowEngine.OPAQUE, name, results.getLast());
                }
                applied = one.index();
            }
            return results;
        }

        @Override
        public void flush() {
            engine.put(RowEngine.OPAQUE, Bytes.EMPTY, Bytes.utf8(Long.toString(applied)));
            engine.commit();
            durable = applied;
        }

        @Override
        public long durableApplied() {
            return durable;
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return engine.query(query);
        }

        @Override
        public List<Remembered> remembered() {
            return List.of();
        }

        @Override
        public Checkpoint checkpoint() {
            throw new UnsupportedOperationException("a single node takes no snapshot");
        }

        @Override
        public void restore(long index, SnapshotReader in) {
            throw new UnsupportedOperationException("a single node takes no snapshot");
        }

        @Override
        public void destroy() {}

        @Override
        public void close() {
            engine.close();
        }

        @Override
        public long stampMicros() {
            return 0;
        }

        @Override
        public void changed(int vshard, Bytes key) {}
    }
}
