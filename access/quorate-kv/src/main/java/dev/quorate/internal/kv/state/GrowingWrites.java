package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Tells which writes may add data: the commands that Redis refuses when it is out of memory, and
/// scripts that do not declare otherwise (ADR 77).
public final class GrowingWrites {
    private static final Pattern HARMLESS_SCRIPT =
            Pattern.compile("#!lua[^\\n]*[=,](?:allow-oom|no-writes)\\b");
    private static final int HEADER_BYTES_MAX = 256;

    /// The flag of `XGROUP` is that of its other subcommands.
    private static final Set<String> XGROUP_REMOVALS = Set.of("destroy", "delconsumer");

    private GrowingWrites() {}

    /// Whether an encoded write may add data; false for any other command.
    public static boolean includes(Bytes command) {
        try {
            return includes(WriteCodec.decode(command));
        } catch (MalformedBytes _) {
            return false;
        }
    }

    /// Whether a command or transaction may add data.
    public static boolean includes(Step step) {
        return step instanceof Step.Change(KvWrite write) && includes(write);
    }

    private static boolean includes(KvWrite write) {
        return switch (write) {
            case KvWrite.Set _,
                    KvWrite.SetIf _,
                    KvWrite.SetMany _,
                    KvWrite.Increment _,
                    KvWrite.Append _,
                    KvWrite.HashSet _,
                    KvWrite.HashIncrement _ ->
                    true;
            case KvWrite.Delete _,
                    KvWrite.DeleteIf _,
                    KvWrite.GetAndDelete _,
                    KvWrite.GetAndExpire _,
                    KvWrite.Expire _,
                    KvWrite.Persist _,
                    KvWrite.HashDelete _,
                    KvWrite.Clear _,
                    KvWrite.KeepVersions _ ->
                    false;
            case KvWrite.Call(DataCall call) -> includes(call);
            case KvWrite.RunScript(ScriptCall call) -> includes(call);
            case KvWrite.Batch(List<KvWrite> writes) ->
                    writes.stream().anyMatch(GrowingWrites::includes);
            case KvWrite.Transaction all -> all.steps().stream().anyMatch(GrowingWrites::includes);
        };
    }

    private static boolean includes(DataCall call) {
        var command = CommandCatalog.STORE.definition(call);
        if (command == null || !command.spec().has(CommandFlag.DENYOOM)) {
            return false;
        }
        List<Bytes> words = call.words();
        return !(command.spec().name().equals("xgroup")
                && words.size() > 1
                && XGROUP_REMOVALS.contains(CommandSpec.lower(words.get(1))));
    }

    /// A call by name has no text; the client's node has examined it.
    private static boolean includes(ScriptCall call) {
        Bytes text = call.script();
        return call.mode().runs()
                && !text.isEmpty()
                && !HARMLESS_SCRIPT
                        .matcher(
                                StandardCharsets.ISO_8859_1.decode(
                                        text.asBuffer()
                                                .limit(Math.min(text.length(), HEADER_BYTES_MAX))))
                        .lookingAt();
    }
}
