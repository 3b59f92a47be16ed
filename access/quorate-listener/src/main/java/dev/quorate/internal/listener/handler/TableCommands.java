package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// `COMMAND …`: the command table in Redis's formats.
final class TableCommands {
    private final CommandTable table;

    TableCommands(CommandTable table) {
        this.table = table;
    }

    Reply answer(List<Bytes> request) throws RefusedException {
        if (request.size() == 1) {
            return new Reply.Sequence(table.all().stream().map(TableCommands::info).toList());
        }
        List<Bytes> rest = request.subList(2, request.size());
        String subcommand = CommandSpec.lower(request.get(1));
        return switch (subcommand) {
            case "count" -> new Reply.Int(table.all().size());
            case "list" -> list(rest);
            case "info" ->
                    new Reply.Sequence(chosen(rest).stream().map(TableCommands::info).toList());
            case "docs" -> docs(rest);
            case "getkeys" -> keys(rest);
            default -> throw ConnectionContext.unknownSubcommand("COMMAND", request.get(1));
        };
    }

    /// `COMMAND LIST [FILTERBY MODULE name | ACLCAT category | PATTERN pattern]`.
    private Reply list(List<Bytes> filter) throws RefusedException {
        Predicate<CommandSpec> wanted = _ -> true;
        if (!filter.isEmpty()) {
            if (filter.size() != 3 || !CommandSpec.lower(filter.get(0)).equals("filterby")) {
                throw RefusedException.syntax();
            }
            String value = CommandSpec.lower(filter.get(2));
            Glob pattern = new Glob(Bytes.utf8(value));
            wanted =
                    switch (CommandSpec.lower(filter.get(1))) {
                        case "module" -> _ -> false;
                        case "aclcat" ->
                                spec ->
                                        spec.access()
                                                .categories()
                                                .contains(AclCategory.named(value));
                        case "pattern" -> spec -> pattern.matches(Bytes.utf8(spec.name()));
                        default -> throw RefusedException.syntax();
                    };
        }
        return new Reply.Sequence(
                table.all().stream().filter(wanted).map(spec -> Reply.text(spec.name())).toList());
    }

    /// The named commands, with null for unknown names; all commands if the list is empty.
    private List<@Nullable CommandSpec> chosen(List<Bytes> names) {
        List<@Nullable CommandSpec> chosen = new ArrayList<>();
        if (names.isEmpty()) {
            chosen.addAll(table.all());
        }
        for (Bytes name : names) {
            chosen.add(table.find(name));
        }
        return chosen;
    }

    private static Reply info(@Nullable CommandSpec spec) {
        if (spec == null) {
            return Reply.NIL;
        }
        List<Reply> flags = new ArrayList<>();
        spec.flags().forEach(flag -> flags.add(new Reply.Simple(flag.text())));
        List<Reply> categories = new ArrayList<>();
        spec.access()
                .categories()
                .forEach(one -> categories.add(new Reply.Simple("@" + one.text())));
        List<Reply> tips = new ArrayList<>();
        spec.doc().tips().forEach(tip -> tips.add(Reply.text(tip.text())));
        KeySpec.Range keys = spec.keySpec().fixed();
        return Reply.list(
                Reply.text(spec.name()),
                new Reply.Int(spec.arity()),
                new Reply.Members(flags),
                new Reply.Int(keys.first()),
                new Reply.Int(keys.last()),
                new Reply.Int(keys.step()),
                new Reply.Members(categories),
                new Reply.Members(tips),
                new Reply.Members(List.of()),
                new Reply.Members(List.of()));
    }

    private Reply docs(List<Bytes> names) {
        List<Reply> docs = new ArrayList<>();
        for (CommandSpec spec : chosen(names)) {
            if (spec != null) {
                docs.add(Reply.text(spec.name()));
                docs.add(
                        Reply.map(
                                Reply.text("summary"),
                                Reply.text(spec.doc().summary()),
                                Reply.text("since"),
                                Reply.text(spec.doc().redisVersion()),
                                Reply.text("group"),
                                Reply.text(spec.group().text()),
                                Reply.text("complexity"),
                                Reply.text(spec.doc().complexity())));
            }
        }
        return new Reply.Dictionary(docs);
    }

    private Reply keys(List<Bytes> request) throws RefusedException {
        if (request.isEmpty()) {
            throw RefusedException.arity("command|getkeys");
        }
        CommandSpec spec = table.find(request.getFirst());
        if (spec == null) {
            throw RefusedException.because("ERR Invalid command specified");
        }
        if (!spec.fits(request.size())) {
            throw RefusedException.because("ERR Invalid number of arguments specified for command");
        }
        if (!spec.hasKeys()) {
            throw RefusedException.because("ERR The command has no key arguments");
        }
        List<Reply> keys = new ArrayList<>();
        spec.keys(request).forEach(key -> keys.add(new Reply.Bulk(key)));
        return new Reply.Sequence(keys);
    }
}
