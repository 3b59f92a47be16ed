package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys that writes and queries name, and the slots whose locks they wait for.
public final class StepKeys {
    private static final Bytes MDUMP = Bytes.utf8("mdump");

    private StepKeys() {}

    /// The keys that a step names, with repetitions. Scripts and `SORT` may use others, too.
    public static List<Bytes> of(Step step) {
        return switch (step) {
            case Step.Change(KvWrite write) -> of(write);
            case Step.Ask(KvQuery query) -> of(query);
        };
    }

    private static List<Bytes> of(KvWrite write) {
        return switch (write) {
            case KvWrite.Set w -> List.of(w.key());
            case KvWrite.SetIf w -> List.of(w.key());
            case KvWrite.DeleteIf w -> List.of(w.key());
            case KvWrite.Increment w -> List.of(w.key());
            case KvWrite.Append w -> List.of(w.key());
            case KvWrite.GetAndDelete w -> List.of(w.key());
            case KvWrite.GetAndExpire w -> List.of(w.key());
            case KvWrite.Expire w -> List.of(w.key());
            case KvWrite.Persist w -> List.of(w.key());
            case KvWrite.HashSet w -> List.of(w.key());
            case KvWrite.HashDelete w -> List.of(w.key());
            case KvWrite.HashIncrement w -> List.of(w.key());
            case KvWrite.KeepVersions w -> w.keys();
            case KvWrite.Delete w -> w.keys();
            case KvWrite.SetMany w -> everyOther(w.keysAndValues());
            case KvWrite.Call(DataCall call) -> DataRequests.specOf(call).keys(call.words());
            case KvWrite.RunScript w -> w.call().keys();
            case KvWrite.Batch w -> w.writes().stream().flatMap(one -> of(one).stream()).toList();
            case KvWrite.Transaction w -> {
                List<Bytes> keys = new ArrayList<>();
                w.steps().forEach(step -> keys.addAll(of(step)));
                w.watched().forEach(watched -> keys.addAll(watched.keys()));
                yield keys;
            }
            case KvWrite.Clear _ -> List.of();
        };
    }

    private static List<Bytes> of(KvQuery query) {
        return switch (query) {
            case KvQuery.Get q -> List.of(q.key());
            case KvQuery.Length q -> List.of(q.key());
            case KvQuery.Range q -> List.of(q.key());
            case KvQuery.Type q -> List.of(q.key());
            case KvQuery.ExpiryOf q -> List.of(q.key());
            case KvQuery.Fields q -> List.of(q.key());
            case KvQuery.Hash q -> List.of(q.key());
            case KvQuery.HashPage q -> List.of(q.key());
            case KvQuery.GetMany q -> q.keys();
            case KvQuery.Versions q -> q.keys();
            case KvQuery.Exists q -> q.keys();
            case KvQuery.Fingerprint q -> q.keys();
            case KvQuery.Call(DataCall call) -> DataRequests.specOf(call).keys(call.words());
            case KvQuery.RunScript q -> q.call().keys();
            case KvQuery.Size _,
                    KvQuery.Count _,
                    KvQuery.Page _,
                    KvQuery.Random _,
                    KvQuery.Follow _,
                    KvQuery.Changes _,
                    KvQuery.Messages _,
                    KvQuery.LastMessage _,
                    KvQuery.Events _ ->
                    List.of();
        };
    }

    /// The commands of a transaction, or the step itself.
    public static List<Step> commandsOf(Step step) {
        return step instanceof Step.Change(KvWrite.Transaction all) ? all.steps() : List.of(step);
    }

    /// The words of a step that the group parses itself; otherwise null.
    public static @Nullable DataCall callOf(Step step) {
        return switch (step) {
            case Step.Change(KvWrite.Call(DataCall call)) -> call;
            case Step.Ask(KvQuery.Call(DataCall call)) -> call;
            default -> null;
        };
    }

    /// Whether a step has a `SORT` that finds further keys by a pattern.
    public static boolean hasPatterns(Step step) {
        for (Step command : commandsOf(step)) {
            DataCall call = callOf(command);
            if (call != null && DataRequests.specOf(call).patternOption(call.words()) != null) {
                return true;
            }
        }
        return false;
    }

    /// Whether a step has a script that [needs][CompiledScript#usesReceivers] a transaction.
    public static boolean countsReceivers(Step step) {
        for (Step command : commandsOf(step)) {
            if (command instanceof Step.Change(KvWrite.RunScript(ScriptCall call))
                    && CompiledScript.named(call.digest(), call::script).usesReceivers()) {
                return true;
            }
        }
        return false;
    }

    /// Whether a step can change nothing.
    public static boolean isReadOnly(Step step) {
        for (Step command : commandsOf(step)) {
            if (command instanceof Step.Change) {
                return false;
            }
        }
        return true;
    }

    /// The names among alternating names and values.
    public static List<Bytes> everyOther(List<Bytes> pairs) {
        List<Bytes> names = new ArrayList<>(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            names.add(pairs.get(i));
        }
        return names;
    }

    /// The slot of a key.
    public static int slotOf(Bytes key) {
        return KeySlot.of(key.toByteArray());
    }

    /// The slots of keys.
    public static SlotSet slotsOf(List<Bytes> keys) {
        if (keys.size() == 1) {
            return SlotSet.of(slotOf(keys.getFirst()));
        }
        int[] slots = new int[keys.size()];
        Arrays.setAll(slots, i -> slotOf(keys.get(i)));
        return SlotSet.of(slots);
    }

    /// The slots that a log entry may read or change.
    static SlotSet slotsOf(KvWrite write) {
        return switch (write) {
            case KvWrite.Clear clear -> whole(clear.vshards());
            case KvWrite.Call(DataCall call) -> isMessage(call) ? SlotSet.NONE : named(call.slot());
            case KvWrite.RunScript script -> named(script.call().slot());
            case KvWrite.Batch batch ->
                    batch.writes().stream()
                            .map(StepKeys::slotsOf)
                            .reduce(SlotSet.NONE, SlotSet::union);
            case KvWrite.Transaction all ->
                    Stream.concat(
                                    all.steps().stream().map(StepKeys::slotsOf),
                                    all.watched().stream().map(watched -> slotsOf(watched.keys())))
                            .reduce(SlotSet.NONE, SlotSet::union);
            default -> slotsOf(of(write));
        };
    }

    /// The slots that a query of one group may read.
    static SlotSet slotsOf(KvQuery query) {
        return switch (query) {
            case KvQuery.Size _ -> SlotSet.ALL;
            case KvQuery.LastMessage(int slot) -> named(slot);
            // only statistics estimate the expiring keys, and they wait for no lock
            case KvQuery.Count count ->
                    count.withExpiring() ? SlotSet.NONE : whole(count.vshards());
            case KvQuery.Page page -> whole(page.vshards());
            case KvQuery.Random random -> whole(random.vshards());
            case KvQuery.Call(DataCall call) when isMultiDump(call) -> slotsOf(of(query));
            case KvQuery.Call(DataCall call) -> named(call.slot());
            case KvQuery.RunScript script -> named(script.call().slot());
            default -> slotsOf(of(query));
        };
    }

    /// The keys that a query reads; whole slots if it may read others than it names.
    static LockSet locksOf(KvQuery query) {
        Step step = new Step.Ask(query);
        return locksOf(namesAllKeys(step) ? of(query) : List.of(), slotsOf(query));
    }

    /// Locks on some keys; or on whole slots, unless the keys have exactly these.
    public static LockSet locksOf(List<Bytes> keys, SlotSet slots) {
        LockSet locks =
                LockSet.ofKeys(
                        keys.stream().mapToLong(key -> LockSet.keyOf(slotOf(key), key)).toArray());
        return locks.slots().equals(slots) ? locks : LockSet.of(slots);
    }

    /// Whether a step uses nothing in its slots but the keys that it names. Messages count as a
    /// use: the lock on their slot keeps their order.
    public static boolean namesAllKeys(Step step) {
        for (Step command : commandsOf(step)) {
            DataCall call = callOf(command);
            if (command instanceof Step.Change(KvWrite.RunScript _)
                    || command instanceof Step.Ask(KvQuery.RunScript _)
                    || (call != null && isMessage(call))) {
                return false;
            }
        }
        return !hasPatterns(step);
    }

    private static SlotSet slotsOf(Step step) {
        return switch (step) {
            case Step.Change(KvWrite write) -> slotsOf(write);
            case Step.Ask(KvQuery query) -> slotsOf(query);
        };
    }

    /// Its keys may be in all slots of a vShard.
    private static boolean isMultiDump(DataCall call) {
        return call.words().size() > 1 && call.words().getFirst().equals(MDUMP);
    }

    private static boolean isMessage(DataCall call) {
        var command = CommandCatalog.STORE.definition(call);
        return command != null && command.spec().group() == CommandGroup.PUBSUB;
    }

    private static SlotSet named(int slot) {
        return slot >= 0 && slot < KeySlot.COUNT ? SlotSet.of(slot) : SlotSet.NONE;
    }

    private static SlotSet whole(VShardSet vshards) {
        return SlotSet.ofVShards(vshards.toBitSet().stream().mapToObj(VShardId::new).toList());
    }
}
