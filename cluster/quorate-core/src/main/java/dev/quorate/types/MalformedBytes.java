package dev.quorate.types;

/// Bytes do not have the expected format; the message describes the first difference.
public final class MalformedBytes extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a description of the difference.
    public MalformedBytes(String message) {
        super(message);
    }
}
