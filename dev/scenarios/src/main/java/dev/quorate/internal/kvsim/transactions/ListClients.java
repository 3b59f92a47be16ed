package dev.quorate.internal.kvsim.transactions;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.transaction.KeyTransactions;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.transactions.AppendHistory.Call;
import dev.quorate.internal.kvsim.transactions.SlotListMachine.Op;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionJob.Mode;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Clients of a [SlotListMachine]: transactions beside plain writes, timers, reads and snapshots.
/// They call in bursts, so that few calls meet often.
public final class ListClients {
    /// Two slots of each vShard.
    private static final List<Integer> SLOTS =
            StoreDraws.VSHARDS.stream()
                    .map(vshard -> vshard.value() * KeySlot.PER_VSHARD)
                    .flatMap(slot -> Stream.of(slot, slot + 1))
                    .toList();

    /// A body's refusal, with what it has read.
    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient Bytes reads;

        Refusal(Bytes reads) {
            super(null, null, false, false);
            this.reads = reads;
        }
    }

    final AppendHistory history = new AppendHistory();
    final List<StoreProcess> waiting = new ArrayList<>();
    private final SimProgram program;
    private final Prng random;
    private final boolean mustSucceed;
    private final boolean hasRoles;
    private final Duration deadline;
    private final List<Consumer<Runnable>> mix = new ArrayList<>();

    /// @param hasRoles whether readers aim at the commits of one writer: random mixes seldom meet a
    ///   commit that is not finished
    ListClients(SimProgram program, boolean mustSucceed, boolean hasRoles) {
        this.program = program;
        this.mustSucceed = mustSucceed;
        this.hasRoles = hasRoles;
        random = program.random;
        deadline = Duration.ofMillis(mustSucceed ? 5_000 : random.pick(List.of(100, 400, 2_000)));
        add(4, 6, this::transactAtRandom);
        add(0, 4, then -> write(near(), then));
        add(0, 1, this::setTimer);
        add(0, 3, then -> read(near(), then));
        add(0, 4, then -> readAcross(Mode.READ, some(), then));
        add(0, 1, then -> readAcross(Mode.SNAPSHOT, SLOTS, then));
    }

    private void add(int least, int most, Consumer<Runnable> call) {
        mix.addAll(Collections.nCopies(random.nextInt(least, most + 1), call));
    }

    /// Starts some clients, each of which makes a few calls.
    public void burst() {
        if (waiting.size() > 24) {
            return;
        }
        if (!hasRoles) {
            for (int left = random.nextInt(2, 6); left > 0; left--) {
                repeat(random.nextInt(1, 4), then -> random.pick(mix).accept(then));
            }
            return;
        }
        List<Integer> pair = List.of(SLOTS.get(2), SLOTS.get(0));
        repeat(2, then -> transact(pair, 2, pair, () -> write(SlotSet.of(1), then)));
        repeat(3, then -> read(SlotSet.of(0, 1), then));
        repeat(3, then -> read(SlotSet.of(0), then));
        repeat(3, then -> readAcross(Mode.READ, pair.reversed(), then));
    }

    private void repeat(int times, Consumer<Runnable> call) {
        if (times > 0) {
            call.accept(() -> repeat(times - 1, call));
        }
    }

    private List<Integer> some() {
        List<Integer> all = new ArrayList<>(SLOTS);
        Collections.shuffle(all, random);
        return all.subList(0, random.pick(List.of(2, 2, 3)));
    }

    private SlotSet near() {
        int slot = random.pick(SLOTS);
        return random.chance(0.3) ? SlotSet.of(slot, slot ^ 1) : SlotSet.of(slot);
    }

    private static SlotSet setOf(List<Integer> slots) {
        return SlotSet.of(slots.stream().mapToInt(Integer::intValue).toArray());
    }

    private void write(SlotSet slots, Runnable then) {
        Call call = history.begin("write", slots);
        Bytes command = Op.APPEND.command(slots, call.number, 0);
        VShardId vshard = slots.vshards().getFirst();
        if (random.chance(0.7)) {
            send(
                    call,
                    /* isOnlyCall= */ true,
                    shards -> resultOf(shards.submit(vshard, command, deadline, Reach.FORWARD)),
                    then);
        } else {
            Bytes payload = new SessionCommand(SessionKey.of(newId(), vshard), command).encode();
            send(
                    call,
                    /* isOnlyCall= */ false,
                    shards -> resultOf(shards.submitOnce(vshard, payload, deadline, Reach.FORWARD)),
                    then);
        }
    }

    private RequestId newId() {
        return RequestId.create(
                program.cluster.simulation().trueTimeMicros() / 1_000,
                Duration.ofSeconds(mustSucceed ? 60 : 1),
                random);
    }

    private void setTimer(Runnable then) {
        SlotSet slot = SlotSet.of(random.pick(SLOTS));
        Bytes command =
                Op.APPEND_LATER.command(
                        slot, history.begin("timer", slot).number, random.nextInt(1, 20_000));
        send(
                history.begin("timer", SlotSet.NONE),
                /* isOnlyCall= */ true,
                shards ->
                        resultOf(
                                shards.submit(
                                        slot.vshards().getFirst(),
                                        command,
                                        deadline,
                                        Reach.FORWARD)),
                then);
    }

    private void read(SlotSet slots, Runnable then) {
        Reach reach = random.pick(List.of(Reach.FORWARD, Reach.HERE));
        send(
                history.begin("read", SlotSet.NONE),
                /* isOnlyCall= */ true,
                shards ->
                        resultOf(
                                shards.ask(
                                        slots.vshards().getFirst(),
                                        SlotListMachine.reading(slots),
                                        ReadLevel.LINEARIZABLE,
                                        deadline,
                                        reach)),
                then);
    }

    private static CompletableFuture<Bytes> resultOf(CompletableFuture<Outcome> sent) {
        return sent.thenApply(outcome ->
                switch (outcome) {
                    case Outcome.Applied applied -> applied.result();
                    case Outcome.Rejected refusal -> throw new RejectedException(refusal);
                    case Outcome.Unknown(String sentence) -> throw new UnknownException(sentence);
                });
    }

    private void readAcross(Mode mode, List<Integer> slots, Runnable then) {
        Call call =
                history.begin(
                        mode == Mode.READ ? "reading transaction" : "snapshot transaction",
                        SlotSet.NONE);
        send(
                call,
                /* isOnlyCall= */ true,
                job(
                        mode,
                        slots.subList(0, random.nextInt(1, slots.size() + 1)),
                        null,
                        copy -> readAll(copy, slots)),
                then);
    }

    private static Bytes readAll(ListWorkspace copy, List<Integer> slots) {
        Map<Integer, ListPrefix> reads = new TreeMap<>();
        slots.forEach(slot -> reads.put(slot, copy.read(slot)));
        return ListPrefix.encode(reads);
    }

    private void transactAtRandom(Runnable then) {
        List<Integer> slots = some();
        List<Integer> writes =
                random.pick(
                        List.of(slots, slots, slots, List.of(slots.getLast()), List.<Integer>of()));
        transact(slots, Math.min(slots.size(), random.pick(List.of(1, 2, 3, 3))), writes, then);
    }

    private void transact(List<Integer> slots, int declared, List<Integer> writes, Runnable then) {
        RequestId id = random.chance(0.2) ? newId() : null;
        boolean refuses = id == null && random.chance(0.1);
        boolean stages = random.chance(0.1);
        Call call =
                history.begin(
                        id != null
                                ? "repeated transaction"
                                : stages ? "staged transaction" : "transaction",
                        setOf(writes));
        if (refuses) {
            call.withoutEffect();
        }
        var job =
                job(
                        stages ? Mode.ALONE : Mode.SHARED,
                        slots.subList(0, declared),
                        id,
                        copy -> {
                            Bytes first =
                                    id == null
                                            ? null
                                            : copy.access.keptResult(
                                                    keyOf(id, slots), slots.getFirst());
                            if (first != null) {
                                return first;
                            }
                            if (stages) {
                                copy.stage(slots.get(1), call.number);
                            }
                            Bytes reads = readAll(copy, slots);
                            writes.forEach(slot -> copy.append(slot, call.number));
                            if (refuses) {
                                throw new Refusal(reads);
                            }
                            if (id != null) {
                                copy.access.keepResult(keyOf(id, slots), slots.getFirst(), reads);
                            }
                            return reads;
                        });
        send(call, id == null, job, then);
        if (id != null) {
            repeat(random.nextInt(1, 3), again -> send(call, /* isOnlyCall= */ false, job, again));
        }
    }

    private Function<Shards, CompletableFuture<Bytes>> job(
            Mode mode,
            List<Integer> declared,
            @Nullable RequestId id,
            Function<ListWorkspace, Bytes> body) {
        List<SlotBytes> firstReads = new ArrayList<>();
        if (random.chance(0.8)) {
            declared.forEach(slot -> firstReads.add(ListWorkspace.reading(slot)));
        }
        if (id != null) {
            firstReads.add(
                    TransactionJob.keptResultQuery(keyOf(id, declared), declared.getFirst()));
        }
        SlotSet slots =
                mode == Mode.SNAPSHOT
                        ? SlotSet.ofVShards(VShardId.all().subList(0, 32))
                        : setOf(declared);
        return shards ->
                Objects.requireNonNull(TransactionRunner.of(shards))
                        .run(
                                new TransactionJob<>(
                                        mode,
                                        declared.getFirst(),
                                        slots,
                                        firstReads,
                                        ListWorkspace.CREATE,
                                        body,
                                        deadline));
    }

    /// @param isOnlyCall whether a rejection proves that the number is never appended
    private void send(
            Call call,
            boolean isOnlyCall,
            Function<Shards, CompletableFuture<Bytes>> request,
            Runnable then) {
        StoreProcess process = program.anyProcess();
        if (process == null) {
            return;
        }
        waiting.add(process);
        // outside of the future, which would swallow a violation
        var _ =
                request.apply(process.node.shards())
                        .whenComplete((reads, failure) ->
                                process.after(
                                        0,
                                        () -> {
                                            ended(
                                                    call,
                                                    isOnlyCall,
                                                    failure instanceof Refusal refusal
                                                            ? refusal.reads
                                                            : reads,
                                                    KeyTransactions.causeOf(failure));
                                            waiting.remove(process);
                                            then.run();
                                        }));
    }

    private void ended(
            Call call, boolean isOnlyCall, @Nullable Bytes reads, @Nullable Throwable failure) {
        if (reads != null) {
            program.count(call.kind);
            if (!history.replied(call, ListPrefix.decode(reads))) {
                throw program.cluster.unsafe("a repetition got another result: " + call);
            }
        } else if ((mustSucceed && call.kind.endsWith("transaction"))
                || !(failure instanceof RejectedException || failure instanceof UnknownException)) {
            throw program.cluster.unsafe(
                    "a call failed: " + failure + "; " + call, Objects.requireNonNull(failure));
        } else if (failure instanceof RejectedException && isOnlyCall) {
            program.count("rejected");
            call.withoutEffect();
        } else {
            program.count("unknown");
        }
    }

    private static SessionKey keyOf(RequestId id, List<Integer> slots) {
        return SessionKey.of(id, KeySlot.vshardOfSlot(slots.getFirst()));
    }
}
