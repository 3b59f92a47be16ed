package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.olddata.ScriptReplay;
import dev.quorate.internal.kv.request.DatabaseNames;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.kv.script.ScriptCommands;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.request.StatelessCommands;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.rows.keyspace.HeldKeys;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs scripts: checks the commands that they call, and executes them.
final class Scripts implements ScriptCommands {
    private static final Set<String> ON_ALL_KEYS =
            Set.of("keys", "scan", "dbsize", "randomkey", "flushdb", "flushall");

    private final Semantics semantics;
    private final @Nullable HeldKeys held;
    private final ScriptCall call;
    private final DataRequests requests;
    private final Transactions.Steps steps;

    /// Null if the user may do everything.
    private final @Nullable AccessRules user;

    private final boolean mayWrite;
    private final long micros;
    private final LuaInterpreter interpreter;

    /// Steps that the script had at least with the Lua engine of cluster versions up to 3.
    private final long formerSteps;

    private boolean usesReceivers;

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
        long left = keys.work().left();
        // log time differs between entries, and the steps that are left between their scripts
        int seed = Long.hashCode((micros * 31 + left) * 0x9E3779B97F4A7C15L);
        if (semantics.showsServerVersion()) {
            this.interpreter = new LuaInterpreter(LuaDialect.WIDE, left, seed);
        } else if (semantics.namesScripts()) {
            this.interpreter = LuaInterpreter.ofVersion4(left, seed);
        } else {
            this.interpreter = new LuaInterpreter(LuaDialect.NARROW, left, 0);
        }
        this.formerSteps = keys.work().certainlyLeft();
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
        boolean needsGroup = call.mode() == ScriptCall.ScriptMode.NAMED || !call.mode().runs();
        if ((call.isExtended() && !keys.semantics().namesScripts())
                || (needsGroup && keys.held() != null)
                || (needsGroup && !mayWrite && call.mode() != ScriptCall.ScriptMode.FIND)) {
            return new Reply.Failure("ERR malformed command: a script call in mode " + call.mode());
        }
        if (!call.mode().runs()) {
            return StoredScripts.list(keys, call, micros);
        }
        AccessRules user;
        try {
            user =
                    call.permissions().isEmpty()
                            ? null
                            : AccessRules.parse(call.permissions().toUtf8());
        } catch (RefusedException refused) {
            return new Reply.Failure(String.valueOf(refused.getMessage()));
        }
        CompiledScript script =
                call.mode() == ScriptCall.ScriptMode.NAMED
                        ? CompiledScript.named(
                                call.digest(),
                                () -> StoredScripts.kept(keys, call.slot()).text(call.digest()))
                        : CompiledScript.of(call.script(), call.digest());
        keys.work().add(Work.SCRIPT);
        return new Scripts(keys, call, steps, user, mayWrite && !script.isReadOnly(), micros)
                .run(script, keys.work());
    }

    private Reply run(CompiledScript script, Work work) {
        usesReceivers = script.usesReceivers();
        long most = work.left();
        Reply answer =
                interpreter.run(
                        script,
                        call.database() == 0
                                ? call.keys()
                                : call.keys().stream().map(Database::named).toList(),
                        call.arguments(),
                        this);
        LuaMeter meter = interpreter.meter();
        long taken = most - meter.stepsLeft();
        work.add(taken);
        // a script that is stopped here was stopped by the former engine, too
        if (!semantics.namesScripts() && interpreter.end() != LuaInterpreter.End.STOPPED) {
            work.addDoubtful(meter.formerStepsMax() - taken);
        }
        if (!semantics.namesScripts() && mayWrite) {
            ScriptReplay.ended(meter, script.text());
        }
        if (Reply.sizeBytes(answer) > semantics.scriptReplyBytesMax()) {
            throw LimitExceeded.ofReply(semantics.scriptReplyBytesMax());
        }
        if (interpreter.end() != LuaInterpreter.End.USUAL
                && answer instanceof Reply.Failure(String text)) {
            throw new LimitExceeded(text);
        }
        return answer;
    }

    /// Every `redis.call` and `redis.pcall` passes through here.
    @Override
    public Reply execute(List<Bytes> words) {
        try {
            CommandSpec spec = CommandCatalog.STORE.find(words.getFirst(), semantics.version());
            return spec == null ? stateless(words) : inGroup(spec, words);
        } catch (RefusedException refused) {
            return Refusals.reply(semantics, refused);
        }
    }

    @Override
    public Reply permits(List<Bytes> words) {
        CommandSpec spec = CommandCatalog.STORE.find(words.getFirst(), semantics.version());
        if (spec == null) {
            var stateless = StatelessCommands.find(words.getFirst(), semantics.version());
            if (stateless == null) {
                return new Reply.Failure("ERR Invalid command passed to redis.acl_check_cmd()");
            }
            if (!semantics.checksStatelessCommands()) {
                return new Reply.Int(1);
            }
            spec = stateless.spec();
        }
        if (!spec.fits(words.size())) {
            return StatelessCommands.wrongNumber().reply();
        }
        try {
            if (user != null) {
                user.check(spec, words, semantics.version());
            }
            return new Reply.Int(1);
        } catch (RefusedException _) {
            return new Reply.Int(0);
        }
    }

    private Reply stateless(List<Bytes> words) throws RefusedException {
        var command = StatelessCommands.find(words.getFirst(), semantics.version());
        String name = CommandSpec.lower(words.getFirst());
        if (semantics.namesScripts() && ON_ALL_KEYS.contains(name)) {
            throw RefusedException.because(
                    "ERR a script cannot call '"
                            + name
                            + "', which would lock all groups: send it from the client, and pass"
                            + " the keys to the script");
        }
        if (command == null) {
            throw RefusedException.because(
                    "ERR Unknown Redis command called from script, or one that is not allowed"
                            + " there");
        }
        if (semantics.checksStatelessCommands()) {
            if (!command.spec().fits(words.size())) {
                throw StatelessCommands.wrongNumber();
            }
            if (user != null) {
                user.check(command.spec(), words, semantics.version());
            }
            if (words.size() > 2) {
                throw RefusedException.arity(name);
            }
        }
        return command.handler().run(words, micros);
    }

    private static RefusedException readOnly() {
        return RefusedException.because(
                "ERR Write commands are not allowed from read-only scripts.");
    }

    private Reply inGroup(CommandSpec spec, List<Bytes> words) throws RefusedException {
        if (!spec.fits(words.size())) {
            throw StatelessCommands.wrongNumber();
        }
        if (!mayWrite && !spec.has(CommandFlag.READONLY)) {
            throw readOnly();
        }
        if (user != null) {
            user.check(spec, words, semantics.version());
        }
        Database database = new Database(call.database());
        List<Bytes> stored =
                semantics.namesScripts() ? DatabaseNames.qualify(database, spec, words) : words;
        if (spec.hasKeys()) {
            use(spec, stored);
        } else {
            // a message becomes a part of this entry, whatever the slot of its channel
            RequestSize.checkChannels(words.subList(1, 2));
        }
        KvWrite.Step step = requests.step(spec, stored);
        if (!semantics.namesScripts() && step instanceof KvWrite.Step.Change) {
            ScriptReplay.beforeWrite(interpreter.meter(), formerSteps);
        }
        Reply reply = steps.execute(step);
        if (usesReceivers
                && held != null
                && spec.group() == CommandGroup.PUBSUB
                && reply instanceof Reply.Int) {
            return new Reply.Int(held.receivers(words.get(1), spec.hasKeys()));
        }
        return DatabaseNames.unqualify(database, spec, reply);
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
}
