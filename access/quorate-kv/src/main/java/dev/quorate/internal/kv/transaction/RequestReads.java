package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.rows.fetch.KeyRead;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// Predicts the rows that a Redis request reads.
final class RequestReads {
    /// Room for the names of one key's elements.
    private static final int NAME_BYTES = 4 << 10;

    private RequestReads() {}

    /// The queries for all keys that a request names.
    static List<KeyRead> of(Step request) {
        List<Bytes> keys = StepKeys.of(request);
        Map<Bytes, List<Bytes>> withValues = new HashMap<>();
        for (Step step : StepKeys.commandsOf(request)) {
            if (needsValues(step)) {
                List<Bytes> own = StepKeys.of(step);
                List<Bytes> names = names(step, own.size());
                own.forEach(key ->
                        withValues.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(names));
            }
        }
        List<KeyRead> reads = new ArrayList<>(keys.size());
        for (Bytes key : new LinkedHashSet<>(keys)) {
            List<Bytes> names = withValues.get(key);
            reads.add(
                    names == null
                            ? KeyRead.of(key, 0, List.of())
                            : KeyRead.of(key, KeyRead.share(withValues.size()), first(names)));
        }
        return reads;
    }

    private static boolean needsValues(Step step) {
        return switch (step) {
            case Step.Change(KvWrite.Delete _),
                    Step.Change(KvWrite.SetMany _),
                    Step.Ask(KvQuery.Exists _) ->
                    false;
            default -> true;
        };
    }

    /// The arguments that may be names of elements. A wrong guess costs only time.
    private static List<Bytes> names(Step step, int keys) {
        DataCall call = StepKeys.callOf(step);
        if (call != null) {
            CommandSpec spec = DataRequests.specOf(call);
            boolean hasMembers =
                    switch (spec.group()) {
                        case HASH, SET, SORTED_SET ->
                                spec.has(CommandFlag.FAST) && !spec.has(CommandFlag.BLOCKING);
                        default -> false;
                    };
            return hasMembers ? call.words().subList(1 + keys, call.words().size()) : List.of();
        }
        return switch (step) {
            case Step.Change(KvWrite.HashSet set) -> StepKeys.everyOther(set.namesAndValues());
            case Step.Change(KvWrite.HashDelete delete) -> delete.names();
            case Step.Change(KvWrite.HashIncrement increment) -> List.of(increment.name());
            case Step.Ask(KvQuery.Fields fields) -> fields.names();
            default -> List.of();
        };
    }

    private static List<Bytes> first(List<Bytes> names) {
        int bytes = 0;
        for (int i = 0; i < names.size(); i++) {
            bytes += Long.BYTES + names.get(i).length();
            if (bytes > NAME_BYTES) {
                return names.subList(0, i);
            }
        }
        return names;
    }
}
