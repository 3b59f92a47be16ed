package dev.quorate.kv.handler;

import dev.quorate.kv.client.QueuedTransaction;
import dev.quorate.kv.client.StoreConnectionContext;
import dev.quorate.listener.client.Plan;
import dev.quorate.listener.request.CommandSpec;
import dev.quorate.listener.request.RefusedException;
import dev.quorate.listener.resp.Reply;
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
