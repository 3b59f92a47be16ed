package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.types.Bytes;
import java.util.List;

/// Handler of a command in a [CommandTable]: decides how a request is executed.
@FunctionalInterface
public interface ListenerCommand {
    /// Plans a request whose number of arguments is valid, and which the user may execute.
    Plan plan(RequestDispatcher server, ConnectionContext session, List<Bytes> request)
            throws RefusedException;
}
