package dev.quorate.app;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.quorate.internal.types.PrintableText;

/// Formats log events so that no text in a message or an exception can pass for another event:
/// control characters are escaped, and all lines after the first one are indented.
public final class EscapingLayout extends PatternLayout {
    @Override
    public String doLayout(ILoggingEvent event) {
        return PrintableText.lines(super.doLayout(event)).replaceAll("\n(?=[^\t])", "\n\t");
    }
}
