package dev.quorate.kv.state;

import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.kv.keyspace.HeldKeys;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.LimitExceeded;
import dev.quorate.kv.keyspace.Semantics;
import dev.quorate.kv.keyspace.Work;
import dev.quorate.kv.request.AccessRules;
import dev.quorate.kv.request.CommandFlag;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.script.LuaInterpreter;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs scripts: checks the commands that they call, and executes them.
final class Scripts {

    private final Semantics semantics;
    private final @Nullable HeldKeys held;
    private final ScriptCall call;
    private final DataRequests requests;
    private final Transactions.Steps steps;

    /// Null if the user may do everything.
    private final @Nullable AccessRules user;

    private final boolean mayWrite;
    private final long micros;

    private Scripts(
            Keyspace keys,
            ScriptCall call,
            Transactions.Steps steps,
            @Nullable AccessRules user,
            boolean mayWrite,
            long micros) {
        this.semantics = keys.semantics();
        this.held = keys.held();
        this.call = call;
        this.requests = new DataRequests(call.valueBytesMax(), held != null);
        this.steps = steps;
        this.user = user;
        this.mayWrite = mayWrite;
        this.micros = micros;
    }

    /// Runs a script.
    ///
    /// @param keys with the semantics and the work of the entry or query: the script may use what
    ///   is left
    /// @param micros log time, which is the time of the script, too
    static Reply run(
            Keyspace keys,
            ScriptCall call,
            Transactions.Steps steps,
            boolean mayWrite,
            long micros) {
        AccessRules user;
        try {
            user =
                    call.permissions().isEmpty()
                            ? null
                            : AccessRules.parse(call.permissions().toUtf8());
        } catch (RefusedException refused) {
            return new Reply.Failure(String.valueOf(refused.getMessage()));
        }
        Work work = keys.work();
        Scripts script = new Scripts(keys, call, steps, user, mayWrite, micros);
        work.add(Work.SCRIPT);
        long most = work.left();
        LuaInterpreter.Result result =
                LuaInterpreter.run(
                        call.script(), call.keys(), call.arguments(), most, script::execute);
        work.add(most - result.stepsLeft());
        Reply answer = result.answer();
        if (Reply.sizeBytes(answer) > ScriptCall.ANSWER_BYTES_MAX) {
            throw LimitExceeded.ofReply(ScriptCall.ANSWER_BYTES_MAX);
        }
        if (result.end() == LuaInterpreter.End.TRAP && keys.semantics().rollsBackAtLimits()) {
            throw new LimitExceeded("ERR script stopped: it has caused a fault in the interpreter");
        }
        if (result.end() == LuaInterpreter.End.LIMIT
                && answer instanceof Reply.Failure(String text)) {
            throw new LimitExceeded(text);
        }
        return answer;
    }

    private Reply execute(List<Bytes> words) {
        try {
            CommandSpec spec = CommandCatalog.STORE.find(words.getFirst(), semantics.version());
            return spec == null ? stateless(words) : inGroup(spec, words);
        } catch (RefusedException refused) {
            return semantics.reply(refused);
        }
    }

    private Reply stateless(List<Bytes> words) throws RefusedException {
        StatelessCommands.Handler handler =
                StatelessCommands.find(words.getFirst(), semantics.version());
        if (handler == null) {
            throw RefusedException.because(
                    "ERR Unknown Redis command called from script, or one that is not allowed"
                            + " there");
        }
        return handler.run(words, micros);
    }

    private static RefusedException readOnly() {
        return RefusedException.because(
                "ERR Write commands are not allowed from read-only scripts.");
    }

    private Reply inGroup(CommandSpec spec, List<Bytes> words) throws RefusedException {
        if (!spec.fits(words.size())) {
            throw wrongNumber();
        }
        if (!mayWrite && !spec.has(CommandFlag.READONLY)) {
            throw readOnly();
        }
        if (user != null) {
            user.check(spec, words, semantics.version());
        }
        if (spec.hasKeys()) {
            use(spec, words);
        } else {
            // a message becomes a part of this entry, whatever the slot of its channel
            DataRequests.checkChannels(words.subList(1, 2));
        }
        return plain(steps.execute(requests.step(spec, words)));
    }

    private void use(CommandSpec spec, List<Bytes> words) throws RefusedException {
        List<Bytes> keys = spec.keys(words);
        DataRequests.checkLengths(keys);
        if (held != null) {
            if (user != null) {
                user.checkPatterns(spec, words);
            }
            held.use(keys);
            return;
        }
        try {
            checkSlot(keys);
        } catch (RefusedException refused) {
            if (refused.isLimit() && semantics.rollsBackAtLimits()) {
                throw LimitExceeded.ofSlot(refused.reply().text());
            }
            throw refused;
        }
        String option = spec.patternOption(words);
        if (option != null && semantics.rollsBackAtLimits()) {
            throw LimitExceeded.ofSlot("ERR " + option + " option of SORT denied in cluster mode.");
        }
    }

    private void checkSlot(List<Bytes> keys) throws RefusedException {
        if (DataRequests.slotOf(keys) != call.slot()) {
            String text =
                    "ERR Script attempted to access a key outside of the slot of its KEYS; put the"
                            + " common part of their names in braces";
            // without keys the request is malformed, which is an error in Redis, too
            throw keys.isEmpty() ? RefusedException.because(text) : RefusedException.limit(text);
        }
    }

    /// The answer in the types of RESP version 2.
    private static Reply plain(Reply reply) {
        return switch (reply) {
            case Reply.Real real -> Reply.text(real.text());
            case Reply.Members(List<Reply> items) -> plain(items);
            case Reply.Scored(List<Reply> items) -> plain(items);
            case Reply.Sequence(List<Reply> items) -> plain(items);
            case Reply.Dictionary(List<Reply> items) -> plain(items);
            case Reply.Keyed keyed -> plain(keyed.pairs());
            default -> reply;
        };
    }

    private static Reply plain(List<Reply> items) {
        return new Reply.Sequence(items.stream().map(Scripts::plain).toList());
    }

    static RefusedException wrongNumber() {
        return RefusedException.because(
                "ERR Wrong number of args calling Redis command from script");
    }
}
