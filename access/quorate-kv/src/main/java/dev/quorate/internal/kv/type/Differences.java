package dev.quorate.internal.kv.type;

/// Deviations from Redis that several commands share, for the compatibility page.
final class Differences {
    static final String WAITING = "Clients of different nodes are served in any order.";
    static final String SHIFTING = "Moves at most about 350,000 elements of longer lists.";
    static final String STORING =
            "Within the [steps of a write](#limits): about 300,000 elements, and 32 MiB.";
    static final String REMOVING = "The rows of the removed elements may have at most 16 MiB.";

    private Differences() {}
}
