package dev.quorate.internal.metadata;

/// Thrown for bytes that are not an entry or a state that this build can read.
public final class MetadataFormatException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// The kind of problem.
    public enum Problem {
        /// The bytes are invalid for every build.
        MALFORMED,
        /// This build does not support the version of the envelope.
        UNKNOWN_VERSION,
        /// This build does not support the kind of entry or a part of the state.
        UNKNOWN_KIND,
        /// A limit on size or depth is exceeded.
        TOO_LARGE,
    }

    private final Problem problem;

    public MetadataFormatException(Problem problem, String sentence) {
        super(sentence);
        this.problem = problem;
    }

    /// The kind of problem.
    public Problem problem() {
        return problem;
    }
}
