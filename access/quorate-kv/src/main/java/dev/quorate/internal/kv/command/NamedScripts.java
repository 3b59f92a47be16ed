package dev.quorate.internal.kv.command;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Replaces the texts of scripts in a write by their digests.
///
/// A node first sends a write without texts. If the vShard lacks one, the entry executes nothing
/// and replies with [#MISSING]; the node then sends the texts, and the vShard keeps them.
public final class NamedScripts {
    /// The reply to an entry that names a script which its vShard does not keep. No script can
    /// return this type.
    public static final Reply MISSING =
            new Reply.OtherSlots("NOSCRIPT the vShard does not keep this script");

    private NamedScripts() {}

    /// The calls in a write, also those in its batch or transaction.
    public static List<ScriptCall> callsOf(KvWrite write) {
        return switch (write) {
            case KvWrite.RunScript(ScriptCall call) -> List.of(call);
            case KvWrite.Batch(List<KvWrite> writes) -> {
                List<ScriptCall> calls = new ArrayList<>();
                writes.forEach(one -> calls.addAll(callsOf(one)));
                yield calls;
            }
            case KvWrite.Transaction(_, List<KvWrite.Step> steps) -> {
                List<ScriptCall> calls = new ArrayList<>();
                for (KvWrite.Step step : steps) {
                    if (step instanceof KvWrite.Step.Change(KvWrite change)) {
                        calls.addAll(callsOf(change));
                    } else if (step
                            instanceof KvWrite.Step.Ask(KvQuery.RunScript(ScriptCall call))) {
                        calls.add(call);
                    }
                }
                yield calls;
            }
            default -> List.of();
        };
    }

    /// Whether [#withoutTexts] changes a write.
    public static boolean hasTexts(KvWrite write) {
        return callsOf(write).stream().anyMatch(NamedScripts::isKept);
    }

    /// The write with digests for all scripts that a vShard may keep.
    public static KvWrite withoutTexts(KvWrite write) {
        return replacing(write, call -> isKept(call) ? call.named() : call);
    }

    /// The write with the text of each script in its first call only.
    public static KvWrite withTextsOnce(KvWrite write) {
        Set<Bytes> sent = new HashSet<>();
        return replacing(
                write, call -> isKept(call) && !sent.add(call.digest()) ? call.named() : call);
    }

    private static boolean isKept(ScriptCall call) {
        return call.mode() == ScriptCall.ScriptMode.KEEP;
    }

    /// The write with other calls in place of those that may write.
    public static KvWrite replacing(KvWrite write, UnaryOperator<ScriptCall> change) {
        return switch (write) {
            case KvWrite.RunScript(ScriptCall call) -> new KvWrite.RunScript(change.apply(call));
            case KvWrite.Batch(List<KvWrite> writes) ->
                    new KvWrite.Batch(writes.stream().map(one -> replacing(one, change)).toList());
            case KvWrite.Transaction transaction ->
                    new KvWrite.Transaction(
                            transaction.watched(),
                            transaction.steps().stream()
                                    .map(step -> replacing(step, change))
                                    .toList());
            default -> write;
        };
    }

    private static KvWrite.Step replacing(KvWrite.Step step, UnaryOperator<ScriptCall> change) {
        return step instanceof KvWrite.Step.Change(KvWrite write)
                ? new KvWrite.Step.Change(replacing(write, change))
                : step;
    }
}
