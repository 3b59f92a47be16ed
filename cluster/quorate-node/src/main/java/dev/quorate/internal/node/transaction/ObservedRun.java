package dev.quorate.internal.node.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.SlotQuery.Observation;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a body that only reads, without log entries: a second round confirms that nothing that it
/// has read has changed (rule R30).
final class ObservedRun extends CachedAccess {
    private final Function<VShardId, GroupId> owners;
    private final Duration timeout;
    private final Map<GroupId, List<Observation>> observations = new TreeMap<>();
    private final Map<Integer, Long> stamps = new HashMap<>();
    private int requests;

    ObservedRun(RequestGateway gateway, Function<VShardId, GroupId> owners, Duration timeout) {
        super(gateway);
        this.owners = owners;
        this.timeout = timeout;
    }

    /// Runs the job, and returns whether its result is valid.
    boolean run(SubmittedJob<?, ?> job) {
        try {
            observe(job.request.locks().slots(), job.request.firstReads());
            job.record(0, job.run(job.request.workspace().apply(this), gateway.boundary().code()));
            return !isDiscarded() && (requests == 1 || confirm());
        } catch (Throwable _) {
            return false; // a run under locks reports the error, if it is one
        }
    }

    private boolean confirm() {
        List<SlotQuery.Confirm> second =
                observations.values().stream().map(SlotQuery.Confirm::new).toList();
        return ask(List.copyOf(observations.keySet()), second, ReadLevel.LINEARIZABLE, timeout)
                .stream()
                .allMatch(outcome -> answerOf(outcome) != null);
    }

    @Override
    void fetch(List<SlotBytes> queries) {
        observe(slotsOf(queries), queries);
    }

    private void observe(SlotSet slots, List<SlotBytes> queries) {
        requireRunning();
        Map<GroupId, List<SlotBytes>> byGroup = new HashMap<>();
        queries.forEach(query ->
                byGroup.computeIfAbsent(groupOf(query.slot()), _ -> new ArrayList<>()).add(query));
        List<GroupId> groups = new ArrayList<>();
        List<SlotQuery.Observe> asked = new ArrayList<>();
        slots.byGroup(owners)
                .forEach((group, part) -> {
                    groups.add(group);
                    asked.add(
                            new SlotQuery.Observe(
                                    part, firstOf(byGroup.getOrDefault(group, List.of()))));
                });
        requests += groups.size();
        List<Outcome> outcomes = ask(groups, asked, ReadLevel.LINEARIZABLE, timeout);
        for (int i = 0; i < groups.size(); i++) {
            TransactionAnswer answer = answerOf(outcomes.get(i));
            if (answer == null) {
                discard();
                throw new RunDiscarded();
            }
            received(
                    byGroup.getOrDefault(groups.get(i), List.of()),
                    answer.values(),
                    answer.stampMicros());
            observations
                    .computeIfAbsent(groups.get(i), _ -> new ArrayList<>())
                    .add(Observation.of(asked.get(i), answer));
            for (int slot : asked.get(i).slots().toArray()) {
                stamps.putIfAbsent(slot, answer.stampMicros());
            }
        }
    }

    @Override
    public void lock(SlotSet slots) {
        if (!Arrays.stream(slots.toArray()).allMatch(stamps::containsKey)) {
            observe(slots, List.of());
        }
    }

    @Override
    public long stampOf(int slot) {
        if (!stamps.containsKey(slot)) {
            observe(SlotSet.of(slot), List.of());
        }
        return Objects.requireNonNull(stamps.get(slot));
    }

    @Override
    public GroupId groupOf(int slot) {
        return owners.apply(KeySlot.vshardOfSlot(slot));
    }

    @Override
    public void writeAhead(int slot, Bytes command, Bytes cleanUp) {
        throw onlyReads();
    }

    @Override
    public @Nullable Bytes keptResult(SessionKey id, int slot) {
        throw onlyReads();
    }

    @Override
    public void keepResult(SessionKey id, int slot, Bytes result) {
        throw onlyReads();
    }

    private static IllegalStateException onlyReads() {
        return new IllegalStateException("this transaction only reads");
    }
}
