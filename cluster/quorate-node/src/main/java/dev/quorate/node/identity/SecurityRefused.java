package dev.quorate.node.identity;

/// An operator's request was refused; the message gives the reason as a sentence.
public final class SecurityRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    public SecurityRefused(String sentence) {
        super(sentence);
    }

    public SecurityRefused(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
