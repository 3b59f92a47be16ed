package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.call.BackfillProgress;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Runs the program's backfills while its node leads group 0 (rule V7). One thread owns it.
///
/// A round lists the keys of some vShards, sends each entity a request, and stores the progress.
/// That entry is refused if the [ProgramRecord] has changed since before the listing, so nothing
/// counts that an earlier program may have undone.
final class BackfillRunner {
    /// Takes turns with the other callers on each lane (rule G1).
    private static final EntityRequest.Caller CALLER = new EntityRequest.Caller(-3);

    private static final int IN_FLIGHT_MAX = 64;
    private static final int FAILURE_LENGTH_MAX = 400;
    private static final long RETRY_NANOS = 10_000_000_000L;
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final OutboxPort port;

    /// By type: when failed entities are due again, and the last vShard whose were retried.
    private final Map<String, Long> retryAtNanos = new HashMap<>();

    private final Map<String, Integer> lastRetried = new HashMap<>();

    /// The number of entities of each type, as far as the last round shows.
    private final Map<String, Long> estimates = new HashMap<>();

    BackfillRunner(OutboxPort port) {
        this.port = port;
    }

    /// Runs a round for each type that needs one.
    ///
    /// @return the pause before the next, which leaves half of the time to other work; negative if
    ///   there was nothing to do
    long round() {
        long begunNanos = port.node.scheduler().nanos();
        boolean hasWorked = false;
        for (EntityType type : port.handlers.types().values()) {
            if (port.zero.leads() && Rounds.arePossible(port)) {
                hasWorked |= round(type, port.zero.view());
            }
        }
        return hasWorked ? port.node.scheduler().nanos() - begunNanos : -1;
    }

    private boolean round(EntityType type, MetadataView view) {
        ProgramRecord record = ProgramRecord.in(view);
        ProgramRecord.Step step = record.due(type, ProgramRecord.membersIn(view));
        if (step == null) {
            return false;
        }
        BackfillProgress progress = record.backfills().get(step);
        BackfillProgress next;
        if (progress == null || progress.state() != BackfillProgress.State.RUNNING) {
            // from this entry on, the start of an earlier program changes the record
            next = BackfillProgress.of(BackfillProgress.State.RUNNING);
        } else if (progress.percent() == 100 && isResting(type.name())) {
            return false;
        } else {
            next = fill(step, progress);
        }
        if (!next.equals(progress)
                && record.lacking(step, ProgramRecord.membersIn(port.zero.view())).isEmpty()) {
            Bytes entry = MetadataCodec.encode(record.with(step, next).entryAfter(view));
            if (await(port.zero.submit(entry, Shards.DEFAULT_DEADLINE))
                    instanceof Outcome.Applied applied) {
                var _ = port.zero.await(applied.at().index(), Shards.DEFAULT_DEADLINE);
            }
        }
        return true;
    }

    private boolean isResting(String type) {
        Long until = retryAtNanos.get(type);
        return until != null && port.node.scheduler().nanos() - until < 0;
    }

    private BackfillProgress fill(ProgramRecord.Step step, BackfillProgress progress) {
        List<Integer> vshards =
                progress.due(
                        Rounds.vshardsFor(estimates.getOrDefault(step.type(), Long.MAX_VALUE)),
                        lastRetried.getOrDefault(step.type(), -1));
        Map<Integer, Integer> failed = new TreeMap<>();
        String latest = "";
        List<String> keys;
        try (Stream<Map.Entry<String, Bytes>> rows =
                Rounds.over(port, vshards).stream(EntityQueries.KEYS, step.type())) {
            keys = rows.map(Map.Entry::getKey).toList();
        }
        estimates.put(step.type(), (long) keys.size() * VShardId.COUNT / vshards.size());
        for (List<String> some :
                keys.stream().gather(Gatherers.windowFixed(IN_FLIGHT_MAX)).toList()) {
            List<CompletableFuture<Outcome>> sent =
                    some.stream()
                            .map(key ->
                                    port.submit(
                                            new EntityRequest.Fill(step.type(), key, step.name()),
                                            CALLER))
                            .toList();
            for (int i = 0; i < some.size(); i++) {
                String cause = failureIn(await(sent.get(i)));
                if (!cause.isEmpty()) {
                    EntityName name = EntityName.of(step.type(), some.get(i));
                    failed.merge(name.slot() / KeySlot.PER_VSHARD, 1, Integer::sum);
                    latest =
                            Handlers.keyOf(name)
                                    + ": "
                                    + cause.substring(
                                            0, Math.min(cause.length(), FAILURE_LENGTH_MAX));
                }
            }
        }
        if (!failed.isEmpty()) {
            retryAtNanos.put(step.type(), port.node.scheduler().nanos() + RETRY_NANOS);
            lastRetried.put(step.type(), vshards.getLast());
        }
        return progress.after(vshards, failed, PrintableText.line(latest));
    }

    /// Empty if the entity is done.
    ///
    /// @throws RejectedException or [UnknownException] if the cluster is the cause
    private static String failureIn(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected
                && rejected.code() == Outcome.Code.UNSUPPORTED) {
            return rejected.sentence();
        }
        return switch (EntityResult.decode(Outcomes.applied(outcome).result())) {
            case EntityResult.Value _ -> "";
            case EntityResult.Failed(EntityException cause) -> String.valueOf(cause.getMessage());
            case EntityResult.Refused _ -> "the backfill has thrown a Refusal";
            case EntityResult.Unsupported(String sentence) -> sentence;
        };
    }

    private Outcome await(CompletableFuture<Outcome> outcome) {
        return port.node.await(
                outcome, GRACE, () -> new UnknownException("a backfill has got no reply"));
    }
}
