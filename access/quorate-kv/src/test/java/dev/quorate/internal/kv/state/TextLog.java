package dev.quorate.internal.kv.state;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.command.OldWrites;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardSet;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/// Makes log entries from lines of text. `@` stands for the hash tag that all keys have.
///
/// ```text
/// sadd @s a b                a command; one that only reads is put in a transaction
/// multi incr @a ; get @a     a transaction
/// batch incr @a ; incr @b    pipelined writes, always of cluster version 4 or later
/// lua return 1               a script
/// as +get ~* lua return 1    a script of a user with these rules
/// keep return 1              a script that its vShard keeps
/// named return 1             the same script by its digest
/// load return 1              SCRIPT LOAD; `find` looks for that script, `flush` is SCRIPT FLUSH
/// watch @a                   keeps the version of a key
/// clear                      a step of FLUSHALL
/// tick 10                    an empty entry, 10 ms later
/// ```
final class TextLog {
    static final int SLOT = KeySlot.of(Bytes.utf8("t").toByteArray());

    private long index;
    private long micros = 1_000_000;

    Command next(String line, int version) {
        if (line.startsWith("tick ")) {
            micros += 1_000 * Long.parseLong(line.substring(5));
            return next(Bytes.EMPTY);
        }
        KvWrite write = write(line);
        int least = write instanceof KvWrite.Batch ? ClusterVersion.V4 : ClusterVersion.V1;
        return next(OldWrites.encode(write, Math.max(least, version)));
    }

    Command next(Bytes command) {
        return new Command(++index, ++micros, command);
    }

    static KvWrite write(String line) {
        if (line.startsWith("multi ")) {
            return new KvWrite.Transaction(
                    List.of(),
                    Stream.of(line.substring(6).split(" ; ", -1)).map(TextLog::step).toList());
        }
        if (line.startsWith("batch ")) {
            return new KvWrite.Batch(
                    Stream.of(line.substring(6).split(" ; ", -1)).map(TextLog::write).toList());
        }
        if (line.startsWith("watch ")) {
            return new KvWrite.KeepVersions(List.of(tagged(line.substring(6))));
        }
        if (line.equals("clear")) {
            BitSet vshards = new BitSet();
            vshards.set(KeySlot.vshardOfSlot(SLOT).value());
            return new KvWrite.Clear(VShardSet.of(vshards), Bytes.EMPTY, 1_000);
        }
        Step step = step(line);
        return step instanceof Step.Change(KvWrite write)
                ? write
                : new KvWrite.Transaction(List.of(), List.of(step));
    }

    static Step step(String line) {
        String first = line.split(" ", 2)[0];
        if (first.matches("keep|named|load|find|flush")) {
            return new Step.Change(
                    storedScript(first, tagged(line.substring(first.length()).strip())));
        }
        int lua = line.indexOf("lua ");
        if (lua >= 0) {
            Bytes rules = Bytes.utf8(lua == 0 ? "" : line.substring(3, lua));
            Bytes script = tagged(line.substring(lua + 4));
            return new Step.Change(
                    new KvWrite.RunScript(
                            new ScriptCall(
                                    SLOT,
                                    script,
                                    List.of(),
                                    List.of(),
                                    Limits.SMALL_VALUE_BYTES_MAX,
                                    rules)));
        }
        List<Bytes> words = Stream.of(line.split(" ", -1)).map(TextLog::tagged).toList();
        try {
            return new DataRequests(Limits.SMALL_VALUE_BYTES_MAX)
                    .step(Objects.requireNonNull(DataRequests.find(words.getFirst()), line), words);
        } catch (RefusedException e) {
            throw new IllegalArgumentException(line, e);
        }
    }

    private static KvWrite storedScript(String action, Bytes text) {
        if (action.matches("keep|named")) {
            KvWrite kept =
                    new KvWrite.RunScript(
                            new ScriptCall(
                                    SLOT,
                                    text,
                                    List.of(),
                                    List.of(),
                                    Limits.VALUE_BYTES_MAX,
                                    Bytes.EMPTY,
                                    0,
                                    ScriptCall.ScriptMode.KEEP,
                                    CompiledScript.of(text).digest()));
            return action.equals("keep") ? kept : NamedScripts.withoutTexts(kept);
        }
        return new KvWrite.RunScript(
                ScriptCall.ofList(
                        ScriptCall.ScriptMode.valueOf(action.toUpperCase(Locale.ROOT)),
                        action.equals("load") ? text : Bytes.EMPTY,
                        action.equals("find")
                                ? List.of(Bytes.utf8(LuaInterpreter.sha1(text)))
                                : List.of()));
    }

    /// A command as a statement of a script.
    static String asLua(String command) {
        return "redis.pcall('" + command.replace(" ", "', '") + "')";
    }

    private static Bytes tagged(String text) {
        return Bytes.utf8(text.replace("@", "{t}"));
    }
}
