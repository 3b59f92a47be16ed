package dev.quorate.internal.lua.vm;

/// A script has no steps left. It cannot catch this.
public final class StepsExhausted extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StepsExhausted() {
        super("the script has no steps left", null, false, false);
    }
}
