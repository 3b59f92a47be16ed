package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.request.HashCommands;
import dev.quorate.internal.kv.request.StringCommands;
import dev.quorate.internal.kv.request.Translation;
import dev.quorate.internal.kv.type.CallHandler;
import dev.quorate.internal.kv.type.HashCalls;
import dev.quorate.internal.kv.type.HyperLogLogs;
import dev.quorate.internal.kv.type.Invocation;
import dev.quorate.internal.kv.type.KeyCommands;
import dev.quorate.internal.kv.type.Lists;
import dev.quorate.internal.kv.type.Publications;
import dev.quorate.internal.kv.type.Sets;
import dev.quorate.internal.kv.type.SortedSets;
import dev.quorate.internal.kv.type.Streams;
import dev.quorate.internal.kv.type.StringParts;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The commands that groups execute, by name. Not changed after it is built.
final class CommandCatalog {
    /// The commands of this build.
    static final CommandCatalog STORE =
            new CommandCatalog()
                    .translated(StringCommands.COMMANDS)
                    .translated(HashCommands.COMMANDS)
                    .called(StringParts.COMMANDS, StringParts::new)
                    .called(HyperLogLogs.COMMANDS, HyperLogLogs::new)
                    .called(KeyCommands.COMMANDS, KeyCommands::new)
                    .called(KeyDump.COMMANDS, KeyDump::new)
                    .called(HashCalls.COMMANDS, HashCalls::new)
                    .called(Lists.COMMANDS, Lists::new)
                    .called(Sets.COMMANDS, Sets::new)
                    .called(SortedSets.COMMANDS, SortedSets::new)
                    .called(Streams.COMMANDS, Streams::new)
                    .called(Publications.COMMANDS, Publications::new);

    private final Map<String, CommandSpec> specs = new LinkedHashMap<>();
    private final Map<String, Translation> translations = new HashMap<>();
    private final Map<Bytes, CommandDefinition<CallHandler<Invocation>>> calls = new HashMap<>();

    /// Adds commands that have opcodes of their own.
    CommandCatalog translated(List<CommandDefinition<Translation>> commands) {
        for (var command : commands) {
            add(command.spec());
            translations.put(command.spec().name(), command.handler());
        }
        return this;
    }

    /// Adds commands that are logged as a [DataCall].
    ///
    /// @param receiver makes the object on which their handlers run
    <T> CommandCatalog called(
            List<CommandDefinition<CallHandler<T>>> commands, Function<Invocation, T> receiver) {
        for (var command : commands) {
            add(command.spec());
            CallHandler<Invocation> handler = call -> command.handler().run(receiver.apply(call));
            calls.put(
                    Bytes.utf8(command.spec().name()),
                    new CommandDefinition<>(command.spec(), handler));
        }
        return this;
    }

    private void add(CommandSpec spec) {
        if (spec.since() <= 0) {
            throw new IllegalStateException(
                    "command " + spec.name() + " has no cluster version: define it with since()");
        }
        if (specs.put(spec.name(), spec) != null) {
            throw new IllegalStateException("duplicate command: " + spec.name());
        }
    }

    List<CommandSpec> all() {
        return List.copyOf(specs.values());
    }

    /// The command with a name, in any case; null if a cluster version has none.
    @Nullable CommandSpec find(Bytes name, int version) {
        CommandSpec spec = specs.get(CommandSpec.lower(name));
        return spec == null || spec.since() > version ? null : spec;
    }

    /// Null if the command is logged as a [DataCall].
    @Nullable Translation translation(CommandSpec spec) {
        return translations.get(spec.name());
    }

    /// Null if this build does not have the command.
    @Nullable CommandDefinition<CallHandler<Invocation>> definition(DataCall call) {
        return calls.get(call.words().getFirst());
    }

    /// See [DataRequests#versionOf].
    int versionOf(Bytes write) {
        int version = WriteCodec.versionOf(write);
        if (!WriteCodec.namesCommands(write)) {
            return version;
        }
        try {
            for (DataCall call : callsOf(WriteCodec.decode(write))) {
                var command = definition(call);
                version =
                        Math.max(
                                version,
                                command == null ? WriteCodec.UNKNOWN : command.spec().since());
            }
        } catch (MalformedBytes _) {
            // no build executes any part of it
        }
        return version;
    }

    /// The commands that a write names. Those of a script are limited by the version of its entry.
    static List<DataCall> callsOf(KvWrite write) {
        if (write instanceof KvWrite.Batch(List<KvWrite> writes)) {
            return writes.stream().flatMap(one -> callsOf(one).stream()).toList();
        }
        if (!(write instanceof KvWrite.Transaction transaction)) {
            return write instanceof KvWrite.Call(DataCall call) ? List.of(call) : List.of();
        }
        List<DataCall> named = new ArrayList<>();
        for (Step step : transaction.steps()) {
            switch (step) {
                case Step.Change(KvWrite change) -> named.addAll(callsOf(change));
                case Step.Ask(KvQuery.Call(DataCall call)) -> named.add(call);
                case Step.Ask _ -> {}
            }
        }
        return List.copyOf(named);
    }
}
