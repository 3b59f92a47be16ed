package dev.quorate.internal.entities;

/// Adds the key of an entity to a failure of its handler, for the log and for `health`.
final class KeyFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    KeyFailure(String sentence, Throwable cause) {
        super(sentence, cause, false, false);
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // the name of this class would only confuse
    public String toString() {
        return String.valueOf(getMessage());
    }
}
