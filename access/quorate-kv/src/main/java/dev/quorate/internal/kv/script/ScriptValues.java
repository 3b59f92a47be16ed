package dev.quorate.internal.kv.script;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.types.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts between replies and the values of one script.
final class ScriptValues {
    private static final int DEPTH_MAX = 100;

    /// The maximum depth before cluster version 4.
    private static final int FORMER_DEPTH_MAX = 7;

    private final LuaMachine machine;
    private final LuaMeter meter;
    private final boolean isCurrent;

    /// Whether the script has asked for the types of RESP version 3.
    private boolean hasResp3;

    ScriptValues(LuaMachine machine) {
        this.machine = machine;
        this.meter = machine.meter();
        this.isCurrent = machine.dialect() == LuaDialect.WIDE;
    }

    static String string(Bytes bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    static Bytes bytes(String string) {
        return Bytes.wrap(string.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// A string of Lua as the text of a status or an error.
    static String line(String string) {
        return bytes(string.replace('\r', ' ').replace('\n', ' ')).toUtf8();
    }

    void protocol(int version) {
        hasResp3 = version == 3;
    }

    LuaTable list(List<Bytes> strings) {
        LuaTable table = new LuaTable(meter, strings.size(), 0);
        for (int i = 0; i < strings.size(); i++) {
            table.item(i + 1, counted(strings.get(i)));
        }
        return table;
    }

    /// A table with one field, such as `ok` or `err`.
    LuaTable field(String name, Object value) {
        LuaTable table = new LuaTable(meter, 0, 1);
        table.put(name, value);
        return table;
    }

    private String counted(Bytes bytes) {
        meter.newString(bytes.length());
        return string(bytes);
    }

    /// The reply of a command as the script sees it.
    Object toLua(Reply reply) {
        meter.step(2);
        return switch (reply) {
            case Reply.Nil _, Reply.NoSequence _ -> hasResp3 ? NIL : false;
            case Reply.Int(long number) -> (double) number;
            case Reply.Bulk(Bytes value) -> counted(value);
            case Reply.Verbatim(String text) -> counted(Bytes.utf8(text));
            case Reply.Simple(String text) -> field("ok", counted(Bytes.utf8(text)));
            case Reply.AnyError error -> field("err", counted(Bytes.utf8(error.text())));
            case Reply.Real real ->
                    hasResp3 ? field("double", real.value()) : meter.counted(real.text());
            case Reply.Sequence(List<Reply> items) -> sequence(items);
            case Reply.Dictionary(List<Reply> items) -> hasResp3 ? map(items) : sequence(items);
            case Reply.Keyed keyed ->
                    hasResp3 ? map(keyed.namesAndValues()) : sequence(keyed.pairs());
            case Reply.Scored(List<Reply> items) ->
                    sequence(hasResp3 ? new Reply.Keyed(items).pairs() : items);
            case Reply.Members(List<Reply> items) -> hasResp3 ? set(items) : sequence(items);
        };
    }

    private LuaTable sequence(List<Reply> items) {
        LuaTable table = new LuaTable(meter, items.size(), 0);
        for (int i = 0; i < items.size(); i++) {
            table.item(i + 1, toLua(items.get(i)));
        }
        return table;
    }

    private LuaTable map(List<Reply> namesAndValues) {
        LuaTable table = new LuaTable(meter);
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            machine.operators()
                    .rawSet(table, toLua(namesAndValues.get(i)), toLua(namesAndValues.get(i + 1)));
        }
        return field("map", table);
    }

    private LuaTable set(List<Reply> members) {
        LuaTable table = new LuaTable(meter);
        members.forEach(member -> machine.operators().rawSet(table, toLua(member), true));
        return field("set", table);
    }

    /// The result of a script as its reply.
    Reply toReply(Object value, int depth) {
        if (depth > (isCurrent ? DEPTH_MAX : FORMER_DEPTH_MAX)) {
            throw new LuaError("the answer is nested too deeply");
        }
        // a table may contain one value many times, so the reply may be much larger than it
        meter.newString(value instanceof String text ? text.length() : 0);
        meter.step(6);
        return switch (value) {
            case String text -> new Reply.Bulk(bytes(text));
            case Double number -> new Reply.Int(LuaDialect.WIDE.signed(number));
            case Boolean truth when truth || hasResp3 -> new Reply.Int(truth ? 1 : 0);
            case LuaTable table -> tableReply(table, depth + 1);
            default -> Reply.NIL;
        };
    }

    private Reply tableReply(LuaTable table, int depth) {
        if (table.get("err") instanceof String text) {
            return new Reply.Failure(countedLine(text));
        }
        if (table.get("ok") instanceof String text) {
            return new Reply.Simple(countedLine(text));
        }
        Reply typed = isCurrent ? typedReply(table, depth) : null;
        if (typed != null) {
            return typed;
        }
        List<Reply> items = new ArrayList<>();
        while (table.item(items.size() + 1) != NIL) {
            items.add(toReply(table.item(items.size() + 1), depth));
        }
        return new Reply.Sequence(items);
    }

    private String countedLine(String text) {
        meter.newString(text.length());
        meter.scan(text.length());
        return line(text);
    }

    /// The reply for a table that names a type of RESP version 3; null for another table.
    private @Nullable Reply typedReply(LuaTable table, int depth) {
        if (table.get("double") instanceof Double number) {
            return number.isNaN() ? Reply.text("nan") : new Reply.Real(number);
        }
        if (table.get("big_number") instanceof String digits) {
            return Reply.text(countedLine(digits));
        }
        if (table.get("verbatim_string") instanceof LuaTable verbatim
                && verbatim.get("string") instanceof String text) {
            return toReply(text, depth);
        }
        boolean isMap = table.get("map") instanceof LuaTable;
        if (!(table.get(isMap ? "map" : "set") instanceof LuaTable content)) {
            return null;
        }
        List<Reply> items = new ArrayList<>();
        for (int at = content.after(-1, meter); at >= 0; at = content.after(at, meter)) {
            items.add(toReply(content.keyAt(at), depth));
            if (isMap) {
                items.add(toReply(content.valueAt(at), depth));
            }
        }
        return isMap ? new Reply.Dictionary(items) : new Reply.Members(items);
    }
}
