package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.AccessSelector;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RuleText;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes `ACL`, which manages users.
final class AclCommands {
    private static final long ANSWER_BYTES = 64 << 10;
    private static final int LOG_ENTRIES = 10;
    private static final String UNKNOWN_NAME = "Unknown command or category name in ACL";

    /// Commands of Redis 7.0 that do not exist here. Rules may name them, so that those of a Redis
    /// server can be copied.
    private static final Set<String> ONLY_IN_REDIS =
            Set.of(
                    """
                    bgrewriteaof bgsave failover fcall fcall_ro function geoadd geodist geohash geopos
                    georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch geosearchstore
                    lastsave latency lcs lolwut migrate module monitor pfdebug pfselftest psync replconf
                    replicaof restore-asking save shutdown slaveof swapdb sync
                    """
                            .split("\\s+"));

    private static final int PASSWORD_BITS = 256;
    private static final int PASSWORD_BITS_MAX = 4_096;

    private final ClientRegistry clients;
    private final Users users;
    private final CommandTable table;

    AclCommands(ClientRegistry clients, CommandTable table) {
        this.clients = clients;
        this.users = clients.users();
        this.table = table;
    }

    Plan plan(ConnectionContext session, List<Bytes> request) throws RefusedException {
        String subcommand = CommandSpec.lower(request.get(1));
        List<Bytes> rest = List.copyOf(request.subList(2, request.size()));
        int least =
                switch (subcommand) {
                    case "setuser", "getuser", "deluser" -> 1;
                    case "dryrun" -> 2;
                    default -> 0;
                };
        if (rest.size() < least) {
            throw RefusedException.arity("acl|" + subcommand);
        }
        return switch (subcommand) {
            case "setuser" -> {
                List<String> rules =
                        AccessRules.joined(
                                rest.subList(1, rest.size()).stream().map(RuleText::of).toList());
                for (String rule : rules) {
                    checkNames(rule);
                }
                yield blocking(() -> setUser(session, rest.getFirst().toUtf8(), rules));
            }
            case "deluser" -> blocking(() -> deleteUsers(rest));
            default -> new Plan.Answer(answer(subcommand, session, request, rest));
        };
    }

    private Reply setUser(ConnectionContext session, String name, List<String> rules)
            throws RefusedException {
        session.changeUser(name, rules);
        clients.enforceUsers();
        return Reply.OK;
    }

    private Reply deleteUsers(List<Bytes> names) throws RefusedException {
        if (names.contains(Bytes.utf8(Users.DEFAULT))) {
            throw RefusedException.because("ERR The 'default' user cannot be removed");
        }
        // this node may not have a user yet that another has just created
        if (!users.confirm().join()) {
            return users.unconfirmed();
        }
        long deleted = 0;
        for (Bytes name : names) {
            deleted += users.delete(name.toUtf8()) ? 1 : 0;
        }
        clients.enforceUsers();
        return new Reply.Int(deleted);
    }

    /// Refuses rules for commands, subcommands and categories that do not exist: they would have no
    /// effect.
    private void checkNames(String rule) throws RefusedException {
        for (String one : AccessRules.within(rule)) {
            boolean hasName = one.startsWith("+") || one.startsWith("-");
            String problem = hasName ? problem(one) : "";
            if (!problem.isEmpty()) {
                throw RefusedException.because(
                        "ERR Error in ACL SETUSER modifier '" + rule + "': " + problem);
            }
        }
    }

    /// What is wrong with the name in a rule; empty if nothing is.
    private String problem(String rule) {
        String name = rule.substring(1).toLowerCase(Locale.ROOT);
        if (name.startsWith("@")) {
            String category = name.substring(1);
            boolean exists = category.equals("all") || AclCategory.named(category) != null;
            return exists ? "" : UNKNOWN_NAME;
        }
        String[] parts = name.split("\\|", -1);
        CommandSpec spec = table.find(Bytes.utf8(parts[0]));
        if (spec == null) {
            return ONLY_IN_REDIS.contains(parts[0]) ? "" : UNKNOWN_NAME;
        }
        if (parts.length == 1) {
            return "";
        }
        if (parts[1].isEmpty()) {
            return "Syntax error";
        }
        Set<String> subcommands = spec.access().subcommands().keySet();
        if (subcommands.isEmpty()) {
            // a command may be allowed with one value of its first argument, but not denied
            return rule.startsWith("+") ? "" : UNKNOWN_NAME;
        }
        if (!subcommands.contains(parts[1])) {
            return UNKNOWN_NAME;
        }
        return parts.length == 2 ? "" : "Allowing first-arg of a subcommand is not supported";
    }

    /// Changes wait for the whole cluster, so they need a thread.
    private static Plan blocking(Callable<Reply> change) {
        return new Plan.Exclusive(
                () -> {
                    CompletableFuture<Reply> answer = new CompletableFuture<>();
                    Thread.ofVirtual()
                            .name("quorate-redis-acl")
                            .start(() -> answer.complete(result(change)));
                    return answer;
                },
                ANSWER_BYTES,
                false);
    }

    private static Reply result(Callable<Reply> change) {
        try {
            return change.call();
        } catch (RefusedException refused) {
            return new Reply.Failure(String.valueOf(refused.getMessage()));
        } catch (Exception e) {
            return Reply.Unserved.unknown(
                    "the change of the user may not be stored: " + e.getMessage());
        }
    }

    private Reply answer(
            String subcommand, ConnectionContext session, List<Bytes> request, List<Bytes> rest)
            throws RefusedException {
        return switch (subcommand) {
            case "whoami" -> Reply.text(session.user());
            case "users" -> texts(users.all().keySet());
            case "list" -> {
                List<String> lines = new ArrayList<>();
                users.all()
                        .forEach((name, rules) -> lines.add("user " + name + " " + rules.text()));
                yield texts(lines);
            }
            case "getuser" -> describe(users.find(rest.getFirst().toUtf8()));
            case "cat" -> texts(rest.isEmpty() ? categories() : commands(rest.getFirst()));
            case "genpass" -> Reply.text(password(rest));
            case "dryrun" -> dryRun(rest);
            case "log" -> log(rest);
            case "load", "save" ->
                    throw RefusedException.because(
                            "ERR users are part of the replicated state, so there is no ACL file");
            default -> throw ConnectionContext.unknownSubcommand("ACL", request.get(1));
        };
    }

    private Reply log(List<Bytes> rest) throws RefusedException {
        if (!rest.isEmpty() && CommandSpec.lower(rest.getFirst()).equals("reset")) {
            users.log().clear();
            return Reply.OK;
        }
        long count =
                rest.isEmpty()
                        ? LOG_ENTRIES
                        : Decimal.parse(rest.getFirst()).orElse(Long.MIN_VALUE);
        if (count == Long.MIN_VALUE) {
            throw RefusedException.notAnInteger();
        }
        return users.log().newest(count);
    }

    private static Reply rule(String text) {
        return new Reply.Bulk(RuleText.bytes(text));
    }

    private static Reply texts(Iterable<String> texts) {
        List<Reply> items = new ArrayList<>();
        texts.forEach(text -> items.add(rule(text)));
        return new Reply.Sequence(items);
    }

    private static Reply describe(@Nullable AccessRules rules) {
        if (rules == null) {
            return new Reply.NoSequence();
        }
        List<String> flags = new ArrayList<>(List.of(rules.isEnabled() ? "on" : "off"));
        if (rules.hasNoPassword()) {
            flags.add("nopass");
        }
        return Reply.map(
                Reply.text("flags"),
                new Reply.Members(flags.stream().map(Reply::text).toList()),
                Reply.text("passwords"),
                texts(rules.passwords()),
                Reply.text("commands"),
                Reply.text(rules.root().commandsText()),
                Reply.text("keys"),
                rule(String.join(" ", rules.root().keys())),
                Reply.text("channels"),
                rule(String.join(" ", rules.root().channels())),
                Reply.text("selectors"),
                new Reply.Sequence(rules.selectors().stream().map(AclCommands::describe).toList()));
    }

    private static Reply describe(AccessSelector selector) {
        return Reply.map(
                Reply.text("commands"),
                Reply.text(selector.commandsText()),
                Reply.text("keys"),
                rule(String.join(" ", selector.keys())),
                Reply.text("channels"),
                rule(String.join(" ", selector.channels())));
    }

    private static List<String> categories() {
        return Stream.of(AclCategory.values()).map(AclCategory::text).sorted().toList();
    }

    private List<String> commands(Bytes category) throws RefusedException {
        AclCategory wanted = AclCategory.named(CommandSpec.lower(category));
        if (wanted == null) {
            throw RefusedException.because("ERR Unknown category '" + category.toUtf8() + "'");
        }
        List<String> names = new ArrayList<>();
        for (CommandSpec spec : table.all()) {
            if (spec.access().categories().contains(wanted)) {
                names.add(spec.name());
            }
            for (var subcommand : spec.access().subcommands().entrySet()) {
                if (subcommand.getValue().contains(wanted)) {
                    names.add(spec.name() + "|" + subcommand.getKey());
                }
            }
        }
        return names;
    }

    private static String password(List<Bytes> rest) throws RefusedException {
        long bits = rest.isEmpty() ? PASSWORD_BITS : Decimal.parse(rest.getFirst()).orElse(0);
        if (bits < 1 || bits > PASSWORD_BITS_MAX) {
            throw RefusedException.because(
                    "ERR ACL GENPASS argument must be the number of bits for the output password, a"
                            + " positive number up to "
                            + PASSWORD_BITS_MAX);
        }
        int digits = (int) (bits + 3) / 4;
        byte[] random = new byte[(digits + 1) / 2];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random).substring(0, digits);
    }

    private Reply dryRun(List<Bytes> rest) throws RefusedException {
        String name = rest.getFirst().toUtf8();
        if (users.find(name) == null) {
            throw RefusedException.because("ERR User '" + name + "' not found");
        }
        List<Bytes> command = rest.subList(1, rest.size());
        if (table.find(command.getFirst()) == null) {
            throw RefusedException.because(
                    "ERR Command '" + command.getFirst().toUtf8() + "' not found");
        }
        CommandSpec spec = table.check(command).spec();
        try {
            users.check(name, spec, command);
            return Reply.OK;
        } catch (RefusedException refused) {
            RefusedException.Denial denial = refused.denial();
            if (denial != null && denial.reason() != RefusedException.Reason.COMMAND) {
                return Reply.text(
                        "This user has no permissions to access the '%s' %s"
                                .formatted(
                                        denial.object(),
                                        denial.reason().name().toLowerCase(Locale.ROOT)));
            }
            return Reply.text(String.valueOf(refused.getMessage()).replaceFirst("^NOPERM t", "T"));
        }
    }
}
