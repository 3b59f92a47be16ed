package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// `CLIENT …`: the clients of this node.
final class ClientCommands {
    private final ClientRegistry clients;

    ClientCommands(ClientRegistry clients) {
        this.clients = clients;
    }

    Plan plan(ConnectionContext session, List<Bytes> request) throws RefusedException {
        long now = System.nanoTime();
        return switch (CommandSpec.lower(request.get(1))) {
            case "list" -> new Plan.Answer(list(request.subList(2, request.size()), now));
            case "kill" -> kill(session, request.subList(2, request.size()), now);
            case "unblock" -> new Plan.Answer(unblock(request));
            case "help" ->
                    new Plan.Answer(
                            Reply.list(
                                    new Reply.Simple(
                                            "CLIENT GETNAME | ID | INFO | KILL | LIST | NO-EVICT |"
                                                    + " NO-TOUCH | REPLY | SETINFO | SETNAME |"
                                                    + " UNBLOCK")));
            case "reply" -> {
                if (request.size() != 3) {
                    throw RefusedException.arity("client|reply");
                }
                yield new Plan.Answer(session.replies(CommandSpec.lower(request.get(2))));
            }
            default -> new Plan.Answer(session.client(request, now));
        };
    }

    /// `CLIENT UNBLOCK id [TIMEOUT | ERROR]`.
    private Reply unblock(List<Bytes> request) throws RefusedException {
        if (request.size() != 3 && request.size() != 4) {
            throw RefusedException.arity("client|unblock");
        }
        Reply reply =
                switch (request.size() == 3 ? "timeout" : CommandSpec.lower(request.get(3))) {
                    case "timeout" -> new Reply.NoSequence();
                    case "error" ->
                            new Reply.Failure("UNBLOCKED client unblocked via CLIENT UNBLOCK");
                    default ->
                            throw RefusedException.because(
                                    "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
                };
        long id = Decimal.parse(request.get(2)).orElseThrow(RefusedException::notAnInteger);
        return new Reply.Int(
                clients.sessions().stream()
                                .anyMatch(client -> client.id() == id && client.unblock(reply))
                        ? 1
                        : 0);
    }

    /// `CLIENT LIST [TYPE type] [ID id …]`.
    private Reply list(List<Bytes> options, long now) throws RefusedException {
        Predicate<ConnectionContext> wanted = _ -> true;
        if (options.size() == 2 && CommandSpec.lower(options.getFirst()).equals("type")) {
            wanted = ofType(options.get(1));
        } else if (options.size() > 1 && CommandSpec.lower(options.getFirst()).equals("id")) {
            List<Bytes> ids = options.subList(1, options.size());
            wanted = client -> ids.contains(Bytes.utf8(Long.toString(client.id())));
        } else if (!options.isEmpty()) {
            throw RefusedException.syntax();
        }
        return new Reply.Verbatim(
                clients.sessions().stream()
                        .filter(wanted)
                        .map(client -> client.describe(now) + "\n")
                        .collect(Collectors.joining()));
    }

    private static Predicate<ConnectionContext> ofType(Bytes type) throws RefusedException {
        return switch (CommandSpec.lower(type)) {
            case "normal" -> client -> client.subscriptions() == 0;
            case "pubsub" -> client -> client.subscriptions() > 0;
            case "master", "replica", "slave" -> _ -> false;
            default ->
                    throw RefusedException.because(
                            "ERR Unknown client type '" + type.toUtf8() + "'");
        };
    }

    /// `CLIENT KILL address`, or with filters, all of which must match.
    private Plan kill(ConnectionContext session, List<Bytes> options, long now)
            throws RefusedException {
        if (options.isEmpty()) {
            throw RefusedException.arity("client|kill");
        }
        if (options.size() == 1) {
            String address = options.getFirst().toUtf8();
            if (clients.kill(client -> client.remote().equals(address), session) == 0) {
                throw RefusedException.because("ERR No such client");
            }
            return answer(session, client -> client.remote().equals(address), Reply.OK);
        }
        if (options.size() % 2 != 0) {
            throw RefusedException.syntax();
        }
        Predicate<ConnectionContext> matching = _ -> true;
        boolean skipsOwn = true;
        for (int i = 0; i < options.size(); i += 2) {
            String value = options.get(i + 1).toUtf8();
            String option = CommandSpec.lower(options.get(i));
            if (option.equals("skipme")) {
                if (!value.matches("(?i)yes|no")) {
                    throw RefusedException.syntax();
                }
                skipsOwn = !value.equalsIgnoreCase("no");
            } else {
                matching = matching.and(filter(option, options.get(i + 1), now));
            }
        }
        long killed = clients.kill(matching, session);
        boolean own = matching.test(session);
        if (skipsOwn && own) {
            return new Plan.Answer(new Reply.Int(killed - 1));
        }
        return answer(session, matching, new Reply.Int(killed));
    }

    /// The client that kills itself gets the answer first.
    private static Plan answer(
            ConnectionContext session, Predicate<ConnectionContext> killed, Reply reply) {
        return killed.test(session) ? new Plan.FinalAnswer(reply) : new Plan.Answer(reply);
    }

    private static Predicate<ConnectionContext> filter(String option, Bytes value, long now)
            throws RefusedException {
        String text = value.toUtf8();
        return switch (option) {
            case "id" -> {
                long id = Decimal.parse(value).orElseThrow(RefusedException::notAnInteger);
                yield client -> client.id() == id;
            }
            case "addr" -> client -> client.remote().equals(text);
            case "laddr" -> client -> client.local().equals(text);
            case "type" -> ofType(value);
            case "user" -> client -> client.user().equals(text);
            case "maxage" -> {
                long seconds = Decimal.parse(value).orElseThrow(RefusedException::notAnInteger);
                yield client -> client.ageSeconds(now) >= seconds;
            }
            default -> throw RefusedException.syntax();
        };
    }
}
