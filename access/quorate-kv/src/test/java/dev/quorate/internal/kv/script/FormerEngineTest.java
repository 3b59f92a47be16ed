package dev.quorate.internal.kv.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/// Scripts of cluster versions up to 3 have the recorded results of the engine that ran them then.
class FormerEngineTest {
    private static final String STEPS = " steps ";

    @Test
    void repliesAreEqualAndStepsAreWithinTheEstimates() throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/lua-v3.txt")).stream()
                        .filter(line -> !line.startsWith("# "))
                        .toList();
        assertThat(lines).hasSizeGreaterThan(600);
        for (int i = 0; i < lines.size(); i += 2) {
            String script = lines.get(i).replace('¶', '\n');
            String recorded = lines.get(i + 1);
            int split = recorded.lastIndexOf(STEPS);
            LuaInterpreter run = new LuaInterpreter(LuaDialect.NARROW, LuaInterpreter.STEPS_MAX, 0);

            String reply = text(LuaInterpreterTest.run(run, script, FormerEngineTest::command));

            String end = run.end() == LuaInterpreter.End.USUAL ? "  " : "  LIMIT ";
            assertThat(end + reply).as(script).isEqualTo(recorded.substring(0, split));
            assertThat(Long.parseLong(recorded.substring(split + STEPS.length())))
                    .as(script)
                    .isBetween(
                            LuaInterpreter.STEPS_MAX - run.meter().stepsLeft(),
                            run.meter().formerStepsMax());
        }
    }

    private static Reply command(List<Bytes> words) {
        return switch (words.getFirst().toUtf8()) {
            case "fail" -> new Reply.Failure("WRONGTYPE failed");
            case "ok" -> Reply.OK;
            case "nil" -> Reply.NIL;
            case "int" -> new Reply.Int(42);
            default -> new Reply.Sequence(words.stream().<Reply>map(Reply.Bulk::new).toList());
        };
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk(Bytes value) -> '"' + escaped(value) + '"';
            case Reply.Int(long value) -> Long.toString(value);
            case Reply.Failure(String text) -> "-" + escaped(Bytes.utf8(text));
            case Reply.Simple(String text) -> "+" + escaped(Bytes.utf8(text));
            case Reply.Sequence(List<Reply> items) ->
                    items.stream().map(FormerEngineTest::text).toList().toString();
            default -> "nil";
        };
    }

    private static String escaped(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        for (byte one : bytes.toByteArray()) {
            boolean isPlain = one >= ' ' && one < 127 && one != '\\';
            text.append(
                    isPlain
                            ? Character.toString(one)
                            : String.format(Locale.ROOT, "\\%03d", one & 0xff));
        }
        return text.toString();
    }
}
