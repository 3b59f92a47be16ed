package dev.quorate.internal.lane;

/// The disk is full. Nothing is lost, and the call can be repeated later.
public class NoSpace extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param message names the full disk or the file
    public NoSpace(String message) {
        super(message);
    }
}
