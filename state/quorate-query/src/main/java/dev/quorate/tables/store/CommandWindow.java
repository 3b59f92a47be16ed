package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends commands concurrently, with a limit on their bytes in flight.
final class CommandWindow {
    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    private record Sent(int bytes, CompletableFuture<Outcome> outcome) {}

    private CommandWindow() {}

    /// The outcomes, in the order of the commands.
    static List<Outcome> send(TablePort port, List<TableCommand> commands) {
        ArrayDeque<Sent> inFlight = new ArrayDeque<>();
        List<Outcome> outcomes = new ArrayList<>();
        long bytes = 0;
        for (Iterator<TableCommand> rest = commands.iterator();
                outcomes.size() < commands.size(); ) {
            if (rest.hasNext() && bytes < IN_FLIGHT_BYTES_MAX) {
                TableCommand command = rest.next();
                Bytes encoded = command.encode();
                bytes += encoded.length();
                inFlight.add(new Sent(encoded.length(), port.submit(command.vshard(), encoded)));
            } else {
                Sent oldest = inFlight.remove();
                bytes -= oldest.bytes();
                outcomes.add(port.scheduler().join(oldest.outcome()));
            }
        }
        return outcomes;
    }

    /// Turns a refusal by the state machine into a rejection.
    static Outcome checked(Outcome outcome) {
        return outcome instanceof Outcome.Applied applied
                        && ServiceAnswer.decode(applied.result())
                                instanceof ServiceAnswer.Refused(String message)
                ? new Outcome.Rejected(Outcome.Code.REFUSED, Outcome.Retry.NEVER, null, message)
                : outcome;
    }
}
