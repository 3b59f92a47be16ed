package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.client.QueuedTransaction;
import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;

/// Handler of a command in the server: decides how a request is executed.
@FunctionalInterface
interface CommandPlanner {
    /// Plans a request whose number of arguments is valid, and which the user may execute.
    Plan plan(Call call) throws RefusedException;

    /// A request of a client.
    record Call(
            CommandDispatcher server,
            StoreConnectionContext session,
            CommandSpec spec,
            List<Bytes> request) {
        QueuedTransaction transaction() {
            return session.transaction();
        }
    }

    /// Handler of a command whose reply is known at once.
    @FunctionalInterface
    interface Immediate {
        Reply reply(Call call) throws RefusedException;
    }

    static CommandPlanner replying(Immediate handler) {
        return call -> new Plan.Answer(handler.reply(call));
    }
}
