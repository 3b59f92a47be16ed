package dev.quorate.internal.kv.state;

import dev.quorate.api.NotYet;
import dev.quorate.internal.kv.type.CallHandler;
import dev.quorate.internal.kv.type.HashPages;
import dev.quorate.internal.kv.type.Invocation;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.kv.type.Streams;
import dev.quorate.internal.kv.type.Words;
import dev.quorate.internal.listener.request.Blocking;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.StreamReading;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.kv.command.DataCall;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Objects;

/// Executes commands that the group parses itself.
final class Calls {
    private final Keyspace keys;
    private final HashPages pages;

    /// Each log entry uses new instances, so this is the same on all replicas.
    private long invocations;

    Calls(Keyspace keys) {
        this.keys = keys;
        this.pages = new HashPages(keys);
    }

    /// Executes a write, which does not wait.
    Reply execute(DataCall call, long now) {
        return replyOf(invocation(call, now, now), Calls::change);
    }

    /// Executes a query.
    ///
    /// @param seed see [Invocation#seed]
    /// @throws NotYet if it waits
    Reply answer(DataCall call, long now, long seed) {
        return replyOf(invocation(call, now, seed), Calls::read);
    }

    private Invocation invocation(DataCall call, long now, long seed) {
        return new Invocation(keys, pages, call, new Words(call.words()), now, seed, invocations++);
    }

    private Reply replyOf(Invocation call, CallHandler<Invocation> handler) {
        try {
            return handler.run(call);
        } catch (RefusedWrite refused) {
            return Refusals.reply(keys.semantics(), refused);
        } catch (RefusedException refused) {
            return Refusals.reply(keys.semantics(), refused);
        }
    }

    private static Reply change(Invocation call) throws RefusedException {
        var command = Objects.requireNonNull(CommandCatalog.STORE.definition(call.request()));
        var event = command.spec().event();
        call.keys()
                .emits(key ->
                        event == null
                                ? List.of()
                                : List.of((KeyEvent) event.apply(call.request().words(), key)));
        return command.handler().run(call);
    }

    private static Reply read(Invocation call) throws RefusedException {
        List<Bytes> words = call.request().words();
        var command = CommandCatalog.STORE.definition(call.request());
        if (command != null && command.spec().waits(words)) {
            return await(command.spec(), call);
        }
        if (command == null || !command.spec().has(CommandFlag.READONLY)) {
            throw RefusedException.because(
                    "ERR unknown command '" + words.getFirst().toUtf8() + "'");
        }
        return command.handler().run(call);
    }

    /// Returns the first key with elements for a command that waits. Values of other types do not
    /// count: in Redis, the client goes on waiting. For streams see [Streams#await].
    private static Reply await(CommandSpec spec, Invocation call) throws RefusedException {
        StreamReading reading = spec.reading(call.request().words());
        if (reading != null) {
            return new Streams(call).await(reading);
        }
        List<Bytes> wanted = spec.keys(call.request().words());
        boolean hasTarget = spec.dispatch().blocking() == Blocking.ON_SOURCE;
        byte kind = spec.group() == CommandGroup.LIST ? Cell.LIST : Cell.SORTED_SET;
        for (Bytes key : hasTarget ? wanted.subList(0, 1) : wanted) {
            Cell cell = call.keys().live(key, call.now());
            if (cell != null && cell.kind() == kind) {
                return new Reply.Bulk(key);
            }
        }
        throw new NotYet();
    }
}
