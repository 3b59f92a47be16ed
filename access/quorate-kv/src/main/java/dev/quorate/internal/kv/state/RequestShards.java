package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;

/// The vShards that Redis writes and queries are about.
public final class RequestShards {
    private RequestShards() {}

    /// The vShards of a write.
    public static List<VShardId> of(KvWrite write) {
        return switch (write) {
            case KvWrite.Clear clear -> all(clear.vshards());
            case KvWrite.Delete(List<Bytes> keys) -> ofFirst(keys);
            case KvWrite.SetMany many -> ofFirst(many.keysAndValues());
            case KvWrite.KeepVersions w -> ofFirst(w.keys());
            case KvWrite.Set w -> of(w.key());
            case KvWrite.Increment w -> of(w.key());
            case KvWrite.Append w -> of(w.key());
            case KvWrite.GetAndDelete w -> of(w.key());
            case KvWrite.GetAndExpire w -> of(w.key());
            case KvWrite.Expire w -> of(w.key());
            case KvWrite.Persist w -> of(w.key());
            case KvWrite.SetIf w -> of(w.key());
            case KvWrite.DeleteIf w -> of(w.key());
            case KvWrite.HashSet w -> of(w.key());
            case KvWrite.HashDelete w -> of(w.key());
            case KvWrite.HashIncrement w -> of(w.key());
            case KvWrite.Call w -> List.of(KeySlot.vshardOfSlot(w.call().slot()));
            case KvWrite.RunScript w -> List.of(KeySlot.vshardOfSlot(w.call().slot()));
            case KvWrite.Batch w ->
                    w.writes().stream().flatMap(one -> of(one).stream()).distinct().toList();
            case KvWrite.Transaction w when w.steps().isEmpty() && !w.watched().isEmpty() ->
                    ofFirst(w.watched().getFirst().keys());
            case KvWrite.Transaction w ->
                    w.steps().stream().flatMap(step -> of(step).stream()).distinct().toList();
        };
    }

    private static List<VShardId> of(KvWrite.Step step) {
        return switch (step) {
            case KvWrite.Step.Change(KvWrite write) -> of(write);
            case KvWrite.Step.Ask(KvQuery query) -> of(query);
        };
    }

    /// The vShards of a query.
    public static List<VShardId> of(KvQuery query) {
        return switch (query) {
            case KvQuery.Get q -> of(q.key());
            case KvQuery.GetMany q -> ofFirst(q.keys());
            case KvQuery.Exists q -> ofFirst(q.keys());
            case KvQuery.Length q -> of(q.key());
            case KvQuery.Range q -> of(q.key());
            case KvQuery.Type q -> of(q.key());
            case KvQuery.ExpiryOf q -> of(q.key());
            case KvQuery.Fields q -> of(q.key());
            case KvQuery.Hash q -> of(q.key());
            case KvQuery.HashPage q -> of(q.key());
            case KvQuery.Fingerprint q -> ofFirst(q.keys());
            case KvQuery.Versions q -> ofFirst(q.keys());
            case KvQuery.Page q -> all(q.vshards());
            case KvQuery.Random q -> all(q.vshards());
            case KvQuery.Follow q -> of(q.key());
            // an empty key stands for all keys of the group
            case KvQuery.Changes q -> q.key().isEmpty() ? List.of() : of(q.key());
            case KvQuery.Call q -> List.of(KeySlot.vshardOfSlot(q.call().slot()));
            case KvQuery.RunScript q -> List.of(KeySlot.vshardOfSlot(q.call().slot()));
            case KvQuery.Size _,
                    KvQuery.Count _,
                    KvQuery.Messages _,
                    KvQuery.LastMessage _,
                    KvQuery.Events _ ->
                    List.of();
        };
    }

    /// All keys of a command are in one slot.
    private static List<VShardId> ofFirst(List<Bytes> keys) {
        return keys.isEmpty() ? List.of() : of(keys.getFirst());
    }

    private static List<VShardId> of(Bytes key) {
        return List.of(KeySlot.vshardOf(key.toByteArray()));
    }

    private static List<VShardId> all(VShardSet vshards) {
        List<VShardId> all = new ArrayList<>();
        for (int v = vshards.next(0); v >= 0; v = vshards.next(v + 1)) {
            all.add(new VShardId(v));
        }
        return all;
    }
}
