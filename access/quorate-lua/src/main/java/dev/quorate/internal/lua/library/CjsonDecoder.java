package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.syntax.Numerals;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaUserdata;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/// `cjson.decode`. A JSON library would not do: strings are bytes of any encoding, numbers are
/// those of C, and scripts see the texts of errors.
final class CjsonDecoder {
    private static final String PUNCTUATION = "{}[]:,\0";
    private static final List<String> PUNCTUATION_NAMES =
            List.of(
                    "T_OBJ_BEGIN",
                    "T_OBJ_END",
                    "T_ARR_BEGIN",
                    "T_ARR_END",
                    "T_COLON",
                    "T_COMMA",
                    "T_END");
    private static final Pattern NOT_JSON = Pattern.compile("(?i)\\+|-?(?:0[x\\d]|inf|nan)");

    private final LuaArguments in;
    private final CjsonLibrary settings;
    private final String text;
    private int at;

    /// The first character of the present token; `?` if it is invalid.
    private char token;

    /// Where the token begins, or where it is invalid.
    private int tokenAt;

    /// The value of a string, number or word; the cause for an invalid token.
    private Object content = NIL;

    private CjsonDecoder(LuaArguments in, CjsonLibrary settings) {
        this.in = in;
        this.settings = settings;
        this.text = in.text(1);
    }

    static Object decode(LuaArguments in, CjsonLibrary settings) {
        CjsonDecoder decoder = new CjsonDecoder(in, settings);
        if (decoder.text.length() >= 2 && (decoder.peek(0) == 0 || decoder.peek(1) == 0)) {
            throw in.error("JSON parser does not support UTF-16 or UTF-32");
        }
        in.meter().scan(decoder.text.length());
        decoder.advance();
        Object value = decoder.value(1);
        decoder.advance();
        decoder.require(decoder.token == 0, "the end");
        return value;
    }

    private Object value(int depth) {
        if (token != '{' && token != '[') {
            require(token != '?' && PUNCTUATION.indexOf(token) < 0, "value");
            return content;
        }
        if (depth
                > Math.min(
                        CjsonLibrary.DEPTH_MAX,
                        settings.value(CjsonLibrary.CjsonSetting.DECODE_DEPTH))) {
            throw in.error(
                    "Found too many nested data structures (" + depth + ") at character " + at);
        }
        boolean isObject = token == '{';
        char closer = isObject ? '}' : ']';
        LuaTable table = new LuaTable(in.meter());
        advance();
        if (token == closer) {
            return table;
        }
        for (int index = 1; ; index++) {
            table.put(isObject ? key() : (Object) (double) index, value(depth + 1));
            advance();
            if (token == closer) {
                return table;
            }
            require(token == ',', isObject ? "comma or object end" : "comma or array end");
            advance();
        }
    }

    private Object key() {
        require(token == '"', "object key string");
        Object key = content;
        advance();
        require(token == ':', "colon");
        advance();
        return key;
    }

    private void require(boolean holds, String expected) {
        if (holds) {
            return;
        }
        String found =
                switch (token) {
                    case '?' -> (String) content;
                    case '"' -> "T_STRING";
                    case '0' -> "T_NUMBER";
                    case 't', 'f' -> "T_BOOLEAN";
                    case 'n' -> "T_NULL";
                    default -> PUNCTUATION_NAMES.get(PUNCTUATION.indexOf(token));
                };
        throw in.error(
                "Expected " + expected + " but found " + found + " at character " + (tokenAt + 1));
    }

    private char peek(int offset) {
        return at + offset < text.length() ? text.charAt(at + offset) : 0;
    }

    private void advance() {
        in.meter().step(1);
        while (" \t\n\r".indexOf(peek(0)) >= 0) {
            at++;
        }
        tokenAt = at;
        token = peek(0);
        if (PUNCTUATION.indexOf(token) >= 0) {
            at++;
        } else if (token == '"') {
            string();
        } else if (!word("true", true)
                && !word("false", false)
                && !word("null", LuaUserdata.NULL)) {
            number();
        }
    }

    private boolean word(String word, Object value) {
        boolean isThere = text.startsWith(word, at);
        if (isThere) {
            at += word.length();
            content = value;
        }
        return isThere;
    }

    private void number() {
        in.meter().step(6);
        boolean isUsual = token == '-' || Numerals.isDigit(token);
        boolean isForeign =
                (token < '1' || token > '9')
                        && NOT_JSON.matcher(text).region(at, text.length()).lookingAt();
        boolean isAllowed =
                isForeign ? settings.value(CjsonLibrary.CjsonSetting.DECODE_INVALID) == 1 : isUsual;
        Numerals.Numeral numeral = isAllowed ? Numerals.at(text, at) : null;
        if (numeral == null) {
            invalid(isUsual || isAllowed ? "invalid number" : "invalid token");
            return;
        }
        token = '0';
        content = numeral.value();
        at = numeral.end();
    }

    private void invalid(String cause) {
        token = '?';
        tokenAt = at;
        content = cause;
    }

    private void string() {
        StringBuilder out = new StringBuilder();
        at++;
        while (peek(0) != '"') {
            int known = "\"\\/bfnrt".indexOf(peek(1));
            if (peek(0) == 0) {
                invalid("unexpected end of string");
                return;
            } else if (peek(0) != '\\') {
                out.append(text.charAt(at++));
            } else if (known >= 0) {
                out.append("\"\\/\b\f\n\r\t".charAt(known));
                at += 2;
            } else if (!unicode(out)) {
                invalid(peek(1) == 'u' ? "invalid unicode escape code" : "invalid escape code");
                return;
            }
        }
        at++;
        content = in.meter().counted(out.toString());
    }

    /// Appends the UTF-8 of an escape, or of a pair of surrogates; false if it is invalid.
    private boolean unicode(StringBuilder out) {
        int code = unit(0);
        if (code >= 0 && Character.isSurrogate((char) code)) {
            int low = unit(6);
            boolean isPair = low >= 0 && Character.isSurrogatePair((char) code, (char) low);
            code = isPair ? Character.toCodePoint((char) code, (char) low) : -1;
        }
        if (code < 0) {
            return false;
        }
        at += 6 * Character.charCount(code);
        out.append(
                new String(
                        Character.toString(code).getBytes(StandardCharsets.UTF_8),
                        StandardCharsets.ISO_8859_1));
        return true;
    }

    private int unit(int offset) {
        boolean isValid = peek(offset) == '\\' && peek(offset + 1) == 'u';
        for (int i = 2; i < 6; i++) {
            isValid &= HexFormat.isHexDigit(peek(offset + i));
        }
        return isValid ? HexFormat.fromHexDigits(text, at + offset + 2, at + offset + 6) : -1;
    }
}
