package dev.quorate.internal.lua.syntax;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Splits a chunk into tokens (Lua manual, §2.1). The kind of a keyword or symbol is its text.
final class LuaLexer {
    static final String NAME = "<name>";
    static final String NUMBER = "<number>";
    static final String STRING = "<string>";
    static final String END = "<eof>";

    private static final Set<String> KEYWORDS =
            Set.of(
                    "and",
                    "break",
                    "do",
                    "else",
                    "elseif",
                    "end",
                    "false",
                    "for",
                    "function",
                    "if",
                    "in",
                    "local",
                    "nil",
                    "not",
                    "or",
                    "repeat",
                    "return",
                    "then",
                    "true",
                    "until",
                    "while");
    private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");

    /// A token.
    ///
    /// @param text as messages show it
    /// @param line in which it ends
    record LuaToken(String kind, String text, Object value, int line) {}

    private final String source;
    private int at;
    private int line = 1;
    private int previousLine = 1;
    private LuaToken token;
    private @Nullable LuaToken ahead;

    LuaLexer(String source) {
        this.source = source;
        this.token = scan();
    }

    LuaToken token() {
        return token;
    }

    /// The line of the last token that was taken.
    int previousLine() {
        return previousLine;
    }

    boolean is(String kind) {
        return token.kind().equals(kind);
    }

    boolean isFollowedBy(String kind) {
        if (ahead == null) {
            ahead = scan();
        }
        return ahead.kind().equals(kind);
    }

    LuaToken take() {
        LuaToken taken = token;
        previousLine = taken.line();
        token = ahead == null ? scan() : ahead;
        ahead = null;
        return taken;
    }

    boolean accept(String kind) {
        boolean found = is(kind);
        if (found) {
            take();
        }
        return found;
    }

    LuaToken expect(String kind) {
        if (!is(kind)) {
            throw error("'" + kind + "' expected");
        }
        return take();
    }

    String name() {
        return expect(NAME).text();
    }

    /// Takes the token that closes a construct.
    void close(String kind, String opener, int openerLine) {
        if (!is(kind) && openerLine != line) {
            throw error(
                    "'"
                            + kind
                            + "' expected (to close '"
                            + opener
                            + "' at line "
                            + openerLine
                            + ")");
        }
        expect(kind);
    }

    LuaSyntaxError error(String cause) {
        return error(cause, token.text());
    }

    private LuaSyntaxError error(String cause, String near) {
        return new LuaSyntaxError(line, cause + " near '" + near + "'");
    }

    private int peek(int offset) {
        return at + offset < source.length() ? source.charAt(at + offset) : -1;
    }

    private LuaToken scan() {
        skipBlanks();
        int c = peek(0);
        if (c < 0) {
            return symbol(END);
        }
        if (Numerals.isDigit(c) || (c == '.' && Numerals.isDigit(peek(1)))) {
            return number();
        }
        if (isWord(c)) {
            String word = wordFrom(at);
            return KEYWORDS.contains(word) ? symbol(word) : new LuaToken(NAME, word, word, line);
        }
        if (c == '"' || c == '\'') {
            return quoted((char) c);
        }
        if (c == '[' && (peek(1) == '[' || peek(1) == '=')) {
            return longString();
        }
        for (String symbol : LONG_SYMBOLS) {
            if (source.startsWith(symbol, at)) {
                at += symbol.length();
                return symbol(symbol);
            }
        }
        at++;
        return symbol(c < ' ' || c == 127 ? "char(" + c + ")" : String.valueOf((char) c));
    }

    private LuaToken symbol(String text) {
        return new LuaToken(text, text, text, line);
    }

    private void skipBlanks() {
        while (true) {
            if (isLineEnd()) {
                nextLine();
            } else if (Numerals.isSpace(peek(0))) {
                at++;
            } else if (peek(0) == '-' && peek(1) == '-') {
                at += 2;
                skipComment();
            } else {
                return;
            }
        }
    }

    private void skipComment() {
        if (peek(0) == '[' && peek(level() + 1) == '[') {
            bracketed("comment");
            return;
        }
        while (peek(0) >= 0 && !isLineEnd()) {
            at++;
        }
    }

    private boolean isLineEnd() {
        return peek(0) == '\n' || peek(0) == '\r';
    }

    private void nextLine() {
        char first = source.charAt(at++);
        if (isLineEnd() && peek(0) != first) {
            at++;
        }
        line++;
    }

    private static boolean isWord(int c) {
        return c == '_' || Numerals.isLetter(c) || Numerals.isDigit(c);
    }

    private String wordFrom(int start) {
        while (isWord(peek(0))) {
            at++;
        }
        return source.substring(start, at);
    }

    private LuaToken number() {
        int start = at;
        while (Numerals.isDigit(peek(0)) || peek(0) == '.') {
            at++;
        }
        if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) {
            at += 2;
        }
        String text = wordFrom(start);
        Double value = Numerals.parse(text);
        if (value == null) {
            throw error("malformed number", text);
        }
        return new LuaToken(NUMBER, text, value, line);
    }

    private LuaToken quoted(char quote) {
        StringBuilder text = new StringBuilder().append(quote);
        at++;
        while (peek(0) != quote) {
            if (peek(0) < 0 || isLineEnd()) {
                throw error("unfinished string", peek(0) < 0 ? END : text.toString());
            }
            char c = source.charAt(at++);
            if (c != '\\') {
                text.append(c);
            } else if (peek(0) >= 0) {
                text.append(escape(text));
            }
        }
        at++;
        String value = text.substring(1);
        return new LuaToken(STRING, text.append(quote).toString(), value, line);
    }

    private char escape(StringBuilder before) {
        if (isLineEnd()) {
            nextLine();
            return '\n';
        }
        if (!Numerals.isDigit(peek(0))) {
            char c = source.charAt(at++);
            int known = "abfnrtv".indexOf(c);
            return known < 0 ? c : "\007\b\f\n\r\t\013".charAt(known);
        }
        int code = 0;
        for (int digits = 0; digits < 3 && Numerals.isDigit(peek(0)); digits++) {
            code = code * 10 + source.charAt(at++) - '0';
        }
        if (code > 255) {
            throw error("escape sequence too large", before.toString());
        }
        return (char) code;
    }

    /// The number of equals signs after the present bracket.
    private int level() {
        int level = 0;
        while (peek(level + 1) == '=') {
            level++;
        }
        return level;
    }

    private LuaToken longString() {
        String signs = "=".repeat(level());
        if (peek(signs.length() + 1) != '[') {
            throw error("invalid long string delimiter", "[" + signs);
        }
        String value = bracketed("string");
        return new LuaToken(STRING, "[" + signs + "[" + value + "]" + signs + "]", value, line);
    }

    private String bracketed(String what) {
        int level = level();
        at += level + 2;
        if (isLineEnd()) {
            nextLine();
        }
        StringBuilder text = new StringBuilder();
        while (!(peek(0) == ']' && level() == level && peek(level + 1) == ']')) {
            if (peek(0) < 0) {
                throw error("unfinished long " + what, END);
            } else if (level == 0 && peek(0) == '[' && peek(1) == '[') {
                throw error("nesting of [[...]] is deprecated", "[");
            } else if (isLineEnd()) {
                nextLine();
                text.append('\n');
            } else {
                text.append(source.charAt(at++));
            }
        }
        at += level + 2;
        return text.toString();
    }
}
