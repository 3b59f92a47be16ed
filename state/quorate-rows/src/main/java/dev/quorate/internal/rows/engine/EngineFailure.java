package dev.quorate.internal.rows.engine;

/// The store cannot be read or written any more: groups that use it must stop applying entries.
public final class EngineFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param sentence failed operation and cause
    public EngineFailure(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
