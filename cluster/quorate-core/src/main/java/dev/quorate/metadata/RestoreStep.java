package dev.quorate.metadata;

/// Begins a restore, or takes it to its next stage.
public record RestoreStep(RestoreState next, UnknownFields unknown) implements MetadataEntry {

    private static final int NAME_LENGTH_MAX = 1024;

    public RestoreStep {
        GroupInfo.requireNotNegative("number of a restore", next.number());
        if (next.name().contains(" ") || next.name().length() > NAME_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the name of a backup has no spaces, and at most "
                            + NAME_LENGTH_MAX
                            + " characters");
        }
    }

    /// Creates an entry without unknown fields.
    public RestoreStep(RestoreState next) {
        this(next, UnknownFields.NONE);
    }
}
