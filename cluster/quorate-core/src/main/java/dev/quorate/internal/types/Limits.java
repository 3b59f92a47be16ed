package dev.quorate.internal.types;

/// Size limits shared by all layers, in bytes unless stated otherwise. Each layer must be able to
/// hold what the layer above it accepts:
///
/// ```text
/// key, small value < small request < command < frame, journal entry
/// ```
///
/// A Redis request or reply that is not small runs as a transaction, whose writes may span many
/// entries.
///
/// The longest frame is part of the wire format: nodes of other versions refuse longer ones.
public final class Limits {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    /// Longest frame between nodes, its length prefix not counted.
    public static final int FRAME_BYTES_MAX = 4 * MIB;

    /// Longest log entry in the journal.
    public static final int ENTRY_BYTES_MAX = FRAME_BYTES_MAX;

    /// Longest command or query of a state machine; fits into a frame with all its headers.
    public static final int COMMAND_BYTES_MAX = FRAME_BYTES_MAX - KIB;

    /// Most arguments of a Redis request or transaction, the names of commands included.
    public static final int REQUEST_ARGUMENTS_MAX = MIB;

    /// Largest total size of the arguments of a Redis request or transaction.
    public static final int REQUEST_BYTES_MAX = 32 * MIB;

    /// Longest Redis value.
    public static final int VALUE_BYTES_MAX = 16 * MIB;

    /// Longest member of a set or sorted set, and name within a stream. They are part of the name
    /// of a row, and a query may contain two of those.
    public static final int MEMBER_BYTES_MAX = MIB;

    /// Longest Redis key.
    public static final int KEY_BYTES_MAX = 64 * KIB;

    /// Longest answer to a Redis request.
    public static final int ANSWER_BYTES_MAX = 32 * MIB;

    /// Most arguments of a small request.
    public static final int SMALL_REQUEST_ARGUMENTS_MAX = 64 * KIB;

    /// Largest total size of the arguments of a small request. In a command each of them takes up
    /// to 8 bytes more.
    public static final int SMALL_REQUEST_BYTES_MAX =
            FRAME_BYTES_MAX - 8 * SMALL_REQUEST_ARGUMENTS_MAX;

    /// Longest value in a small answer, and longest small answer of a script.
    public static final int SMALL_VALUE_BYTES_MAX = MIB;

    /// Longest small answer.
    public static final int SMALL_ANSWER_BYTES_MAX = 16 * MIB;

    private Limits() {}
}
