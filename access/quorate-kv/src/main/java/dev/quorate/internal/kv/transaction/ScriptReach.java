package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.types.Hash64;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Which scripts have used slots that they do not declare. That decides how their next calls are
/// sent, never their results. Thread-safe.
public final class ScriptReach {
    private static final int SCRIPTS_MAX = 16_384;

    /// What is known about a request; the last value of any of its scripts counts.
    public enum Use {
        /// It has no script.
        NO_SCRIPT,
        /// It has always stayed within its slots.
        DECLARED,
        /// It has not run yet, or has used other slots at some time.
        UNCERTAIN,
        /// Its last call has used other slots.
        UNDECLARED
    }

    private final Map<Long, Use> byHash = new ConcurrentHashMap<>();

    /// What is known about the scripts of a request.
    public Use of(Step request) {
        Use most = Use.NO_SCRIPT;
        for (Step step : StepKeys.commandsOf(request)) {
            Bytes script = scriptOf(step);
            Use use = script == null ? most : byHash.getOrDefault(Hash64.of(script), Use.UNCERTAIN);
            most = use.compareTo(most) > 0 ? use : most;
        }
        return most;
    }

    /// Records a call.
    public void ran(Step request, boolean usedOtherSlots) {
        for (Step step : StepKeys.commandsOf(request)) {
            Bytes script = scriptOf(step);
            if (script != null) {
                if (byHash.size() > SCRIPTS_MAX) {
                    byHash.clear();
                }
                byHash.merge(
                        Hash64.of(script),
                        usedOtherSlots ? Use.UNDECLARED : Use.DECLARED,
                        (before, now) ->
                                now == Use.DECLARED && before != Use.DECLARED
                                        ? Use.UNCERTAIN
                                        : now);
            }
        }
    }

    /// The digest or text of the script that a command runs; null for other commands.
    static @Nullable Bytes scriptOf(Step step) {
        return switch (step) {
            case Step.Change(KvWrite.RunScript(ScriptCall call)) -> nameOf(call);
            case Step.Ask(KvQuery.RunScript(ScriptCall call)) -> nameOf(call);
            default -> null;
        };
    }

    private static Bytes nameOf(ScriptCall call) {
        return call.digest().isEmpty() ? call.script() : call.digest();
    }
}
