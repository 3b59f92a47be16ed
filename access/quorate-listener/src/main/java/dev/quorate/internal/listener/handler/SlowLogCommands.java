package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.SlowLog;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// `SLOWLOG …`: reads and clears the [SlowLog].
final class SlowLogCommands {
    private static final int DEFAULT_COUNT = 10;

    private static final List<String> HELP =
            List.of(
                    "SLOWLOG <subcommand> [<arg> ...]. Subcommands:",
                    "GET [<count>]",
                    "    Returns the latest <count> entries (default: 10, -1 for all). Each has an",
                    "    id, Unix time, microseconds, arguments, and the client's address and"
                            + " name.",
                    "LEN",
                    "    Returns the number of entries.",
                    "RESET",
                    "    Deletes all entries.",
                    "HELP",
                    "    Prints this help.");

    private final SlowLog log;

    SlowLogCommands(SlowLog log) {
        this.log = log;
    }

    Reply answer(List<Bytes> request) throws RefusedException {
        String subcommand = CommandSpec.lower(request.get(1));
        boolean fits =
                switch (subcommand) {
                    case "get" -> request.size() <= 3;
                    case "len", "reset", "help" -> request.size() == 2;
                    default -> throw ConnectionContext.unknownSubcommand("SLOWLOG", request.get(1));
                };
        if (!fits) {
            throw RefusedException.arity("slowlog|" + subcommand);
        }
        return switch (subcommand) {
            case "get" -> get(request);
            case "len" -> new Reply.Int(log.entries().size());
            case "reset" -> {
                log.reset();
                yield Reply.OK;
            }
            default -> new Reply.Sequence(HELP.stream().<Reply>map(Reply.Simple::new).toList());
        };
    }

    private Reply get(List<Bytes> request) throws RefusedException {
        long count = DEFAULT_COUNT;
        if (request.size() == 3) {
            count =
                    Decimal.parse(request.get(2))
                            .orElseThrow(() ->
                                    RefusedException.because(
                                            "ERR value is not an integer or out of range"));
        }
        if (count < -1) {
            throw RefusedException.because("ERR count should be greater than or equal to -1");
        }
        return new Reply.Sequence(
                log.entries().stream()
                        .limit(count == -1 ? Long.MAX_VALUE : count)
                        .map(SlowLogCommands::reply)
                        .toList());
    }

    private static Reply reply(SlowLog.Entry entry) {
        return Reply.list(
                new Reply.Int(entry.id()),
                new Reply.Int(entry.at().getEpochSecond()),
                new Reply.Int(TimeUnit.NANOSECONDS.toMicros(entry.took().toNanos())),
                new Reply.Sequence(entry.arguments().stream().<Reply>map(Reply.Bulk::new).toList()),
                Reply.text(entry.client()),
                Reply.text(entry.name()));
    }
}
