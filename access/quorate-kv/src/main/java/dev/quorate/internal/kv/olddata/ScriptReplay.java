package dev.quorate.internal.kv.olddata;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.types.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a replica before it writes what the WebAssembly engine of cluster versions up to 3 may not
/// have written (ADR 25). Other replicas may have applied the same entry with that engine.
public final class ScriptReplay {
    /// The system property that turns the stop into a warning.
    public static final String INEXACT = "quorate.scripts.inexactReplay";

    private static final Logger LOG = LoggerFactory.getLogger(ScriptReplay.class);

    private ScriptReplay() {}

    /// Called before a command of a script writes.
    ///
    /// @param stepsMax that the former engine has certainly allowed the script
    public static void beforeWrite(LuaMeter meter, long stepsMax) {
        String doubt = meter.formerStepsMax() > stepsMax ? "its number of steps" : meter.doubt();
        if (doubt != null) {
            stop(doubt);
        }
    }

    /// Called after a write in an entry, for which earlier scripts may have left too few steps.
    public static void checkSteps(Work work) {
        if (work.isInDoubt()) {
            stop("the number of steps of an earlier script");
        }
    }

    /// Called after a script that may write has ended without a write that is in doubt.
    public static void ended(LuaMeter meter, Bytes text) {
        if (meter.doubt() != null) {
            LOG.warn(
                    "Script {} of cluster version 3 or earlier depended on {} after its last write:"
                        + " an earlier build may have continued differently. Run `quorate check`",
                    LuaInterpreter.sha1(text),
                    meter.doubt());
        }
    }

    private static void stop(String cause) {
        String sentence =
                "a script of cluster version 3 or earlier writes after it has depended on "
                        + cause
                        + ", which the Lua engine of earlier builds may have had otherwise";
        if (!Boolean.getBoolean(INEXACT)) {
            throw new UnknownCommand(
                    sentence
                            + "; apply the entry with the earlier build, or start this node with -D"
                            + INEXACT
                            + "=true and then run `quorate check`");
        }
        LOG.warn("Replicas may differ: {}", sentence);
    }
}
