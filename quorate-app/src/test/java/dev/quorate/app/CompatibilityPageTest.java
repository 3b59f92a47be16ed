package dev.quorate.app;

import dev.quorate.internal.kv.handler.StoreTable;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.internal.types.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/// The tables of limits and commands in `docs/redis-compatibility.md` are those of the code.
class CompatibilityPageTest {
    private static final String PAGE = "redis-compatibility.md";

    @Test
    void pageListsAllCommands() throws IOException {
        List<CommandSpec> specs = new ArrayList<>(StoreTable.ALL.all());
        specs.sort(
                Comparator.comparing((CommandSpec spec) -> spec.group().text())
                        .thenComparing(CommandSpec::name));
        GeneratedSection section = new GeneratedSection();
        String group = "";
        for (CommandSpec spec : specs) {
            if (!spec.group().text().equals(group)) {
                group = spec.group().text();
                section.paragraph("### " + group);
                section.table("command", "what it does", "different here");
            }
            section.row(
                    "`" + spec.name().toUpperCase(Locale.ROOT) + "`",
                    spec.doc().summary(),
                    spec.doc().difference());
        }
        section.assertIsIn(PAGE, "commands");
    }

    @Test
    void pageListsTheLimits() throws IOException {
        GeneratedSection section = new GeneratedSection();
        section.table("what", "at most");
        section.row("key", size(Limits.KEY_BYTES_MAX));
        section.row("value; an entry of a stream", size(Limits.VALUE_BYTES_MAX));
        section.row("name of a field of a hash", size(Limits.KEY_BYTES_MAX));
        section.row(
                "member of a set or sorted set; name of a stream's group or consumer",
                size(Limits.MEMBER_BYTES_MAX));
        section.row("channel, or pattern of channels", "1 KiB");
        section.row(
                "arguments of a request or transaction, together", size(Limits.REQUEST_BYTES_MAX));
        section.row("arguments of a request or transaction", number(Limits.REQUEST_ARGUMENTS_MAX));
        section.row("reply, also of a script", size(Limits.ANSWER_BYTES_MAX));
        section.row("memory of a script", size(LuaMeter.MEMORY_BYTES_MAX));
        section.row(
                "work of a write, a transaction or a script",
                number(Work.STEPS_MAX)
                        + " steps; "
                        + number(Work.LARGE_STEPS_MAX)
                        + " if it is large");
        section.row(
                "size of what a transaction or script writes before its last command",
                size(Work.KEPT_BYTES_MAX)
                        + "; "
                        + size(Work.LARGE_KEPT_BYTES_MAX)
                        + " in all if it is large");

        section.assertIsIn(PAGE, "limits");
    }

    private static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static String size(long bytes) {
        long kib = bytes / 1024;
        return kib % 1024 == 0 ? kib / 1024 + " MiB" : kib + " KiB";
    }
}
