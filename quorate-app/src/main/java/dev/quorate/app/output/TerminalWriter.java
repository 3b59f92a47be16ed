package dev.quorate.app.output;

import dev.quorate.internal.types.PrintableText;
import java.io.PrintWriter;

/// The output of a command. It escapes control characters, because names, keys and error messages
/// come from other users.
public final class TerminalWriter extends PrintWriter {
    private final PrintWriter target;

    public TerminalWriter(PrintWriter target) {
        super(target, /* autoFlush= */ true);
        this.target = target;
    }

    /// The writer for the command's own control sequences. The caller escapes all other text.
    public static PrintWriter raw(PrintWriter out) {
        return out instanceof TerminalWriter escaping ? escaping.target : out;
    }

    @Override
    public void write(int character) {
        write(String.valueOf((char) character));
    }

    @Override
    public void write(char[] text, int from, int length) {
        write(new String(text, from, length));
    }

    @Override
    public void write(String text, int from, int length) {
        target.write(PrintableText.lines(text.substring(from, from + length)));
    }
}
