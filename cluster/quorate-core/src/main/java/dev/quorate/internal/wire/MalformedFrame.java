package dev.quorate.internal.wire;

/// Thrown for bytes that are not a valid frame; the message describes the error for the log. The
/// link remains usable: frames are separated by their lengths, so the next one can still be read.
public final class MalformedFrame extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedFrame(String message) {
        // no stack trace: creating it would cost this node more than the frame cost a hostile peer
        super(message, null, false, false);
    }
}
