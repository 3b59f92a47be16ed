package dev.quorate.internal.lua.syntax;

/// A chunk cannot be compiled. The message is the line, a colon and the cause.
public final class LuaSyntaxError extends RuntimeException {
    /// The cause if a function needs too many registers, or its tree is too deep.
    public static final String TOO_COMPLEX = "function or expression too complex";

    static final String TOO_DEEP = "chunk has too many syntax levels";

    private static final long serialVersionUID = 1L;

    public LuaSyntaxError(int line, String cause) {
        super(line + ": " + cause, null, false, false);
    }

    /// Whether the chunk may be valid, but is too complex.
    public boolean isLimit() {
        String message = String.valueOf(getMessage());
        return message.endsWith(TOO_COMPLEX) || message.endsWith(TOO_DEEP);
    }
}
