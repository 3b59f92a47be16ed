package dev.quorate.app;

import dev.quorate.kv.handler.CommandTable;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.types.Limits;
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
        List<CommandSpec> specs = new ArrayList<>(CommandTable.ALL.all());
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
        section.row("channel, or pattern of channels", "1 KiB");
        section.row("arguments of a request together", size(Limits.REQUEST_BYTES_MAX));
        section.row(
                "arguments of a request",
                String.format(Locale.ROOT, "%,d", Limits.REQUEST_ARGUMENTS_MAX));
        section.row("reply to `MGET`", size(Limits.ANSWER_BYTES_MAX));
        section.row("reply to a script", "1 MiB");
        section.row("memory of a script", "64 MiB");
        section.row("work of a write, a transaction or a script", "10,000,000 steps");
        section.row("size of what a transaction or script writes", size(Limits.ANSWER_BYTES_MAX));
        section.row(
                "collections that a transaction or script creates",
                "1,024; sorted sets count twice");
        section.assertIsIn(PAGE, "limits");
    }

    private static String size(int bytes) {
        int kib = bytes / 1024;
        return kib % 1024 == 0 ? kib / 1024 + " MiB" : kib + " KiB";
    }
}
