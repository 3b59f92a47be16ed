package dev.quorate.internal.sim.workload;

import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.sim.Prng;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// An application thread that makes random coordination calls, and reports their results to a
/// [CoordinationCheck].
public final class CoordinationClient {
    private final CoordinationProcess process;
    private final CoordinationCheck check;
    private final Prng random;
    private final BooleanSupplier isRunning;

    public CoordinationClient(
            CoordinationProcess process,
            CoordinationCheck check,
            Prng random,
            BooleanSupplier isRunning) {
        this.process = process;
        this.check = check;
        this.random = random;
        this.isRunning = isRunning;
    }

    /// Plans the next call.
    public void think() {
        process.node.plan(
                random.between(Duration.ZERO, process.node.world().config.load().thinkMax()),
                () -> {
                    if (isRunning.getAsBoolean()) {
                        act();
                    }
                });
    }

    private void act() {
        String name = random.pick(List.of("a", "b"));
        DescriptorId table = new DescriptorId(0, "table", name);
        switch (random.nextInt(12)) {
            case 0 -> lock(name);
            case 1 -> campaign(name);
            case 2 -> barrier();
            case 3 -> drain(table, Math.max(0, check.drained(table) + random.nextInt(3)));
            case 4, 5 -> take();
            case 6, 7 -> propose();
            default ->
                    hold(
                            table,
                            Math.max(
                                    0,
                                    check.drained(table) + random.pick(List.of(0, 1, 1, 1, 2, 3))));
        }
    }

    private Duration span() {
        return Duration.ofMillis(
                random.pick(List.of(0, 20, 500, 500, 3_000, 3_000, 12_000, 40_000)));
    }

    private void call(CoordinationCall call, CoordinationProcess.Caller caller) {
        long id =
                process.call(
                        call,
                        span(),
                        (own, result) -> {
                            caller.finished(own, result);
                            think();
                        });
        if (random.chance(0.1)) {
            process.node.plan(
                    random.nextLong(1L << random.nextInt(20, 33)), () -> process.interrupt(id));
        }
    }

    private void releaseLater(long holding) {
        process.node.plan(
                span().toNanos(),
                () -> process.call(new CoordinationCall.Release(holding), span(), (_, _) -> {}));
    }

    private void lock(String name) {
        call(
                new CoordinationCall.Lock(name, span()),
                (id, result) -> {
                    if (result instanceof CallResult.Done(long token)) {
                        check.leads(process, id, "lock " + name, token);
                        releaseLater(id);
                    }
                });
    }

    private void campaign(String name) {
        call(
                new CoordinationCall.Enlist("election", name, Bytes.EMPTY),
                (id, result) -> {
                    if (result instanceof CallResult.Done(long token)) {
                        process.node.plan(0, () -> awaitElected(name, id, token));
                    }
                });
    }

    private void awaitElected(String name, long id, long token) {
        process.call(
                new CoordinationCall.AwaitFirst(id),
                span(),
                (_, result) -> {
                    if (result instanceof CallResult.Done) {
                        check.leads(process, id, "election " + name, token);
                    }
                    releaseLater(id);
                });
    }

    private void barrier() {
        String name = check.arrives();
        call(
                new CoordinationCall.AwaitBarrier(name, CoordinationCheck.PARTIES),
                (_, result) -> check.leaves(name, result));
    }

    private void hold(DescriptorId table, long version) {
        call(
                new CoordinationCall.Hold(table, version),
                (id, result) -> {
                    if (result instanceof CallResult.Done) {
                        check.leased(process, id, table, version);
                        releaseLater(id);
                    }
                });
    }

    private void drain(DescriptorId table, long version) {
        call(
                new CoordinationCall.Drain(table, version),
                (_, result) -> check.endDrain(table, version, result));
    }

    private void take() {
        String sequence = random.chance(0.8) ? "s" : null;
        if (sequence != null && random.chance(0.3)) {
            call(new CoordinationCall.Drop(sequence), (_, _) -> {});
            return;
        }
        long count = 1L + random.nextInt(3);
        call(
                sequence != null && count == 1
                        ? new CoordinationCall.Next(sequence)
                        : new CoordinationCall.Take(sequence, count),
                (_, result) -> {
                    if (result instanceof CallResult.Done(long first)) {
                        check.taken(String.valueOf(sequence), first, count);
                    }
                });
    }

    private void propose() {
        long seen = random.nextBoolean() ? process.view().index() : Long.MAX_VALUE;
        String change = check.proposes(seen);
        MetadataEntry ddl = new MetadataEntry.CatalogDdl(Bytes.utf8(change));
        call(
                new CoordinationCall.Commit(
                        new MetadataEntry.Batch(
                                seen == Long.MAX_VALUE
                                        ? List.of(ddl)
                                        : List.of(new CatalogEntry.Unchanged(seen), ddl))),
                (_, result) -> check.proposed(change, result));
    }
}
