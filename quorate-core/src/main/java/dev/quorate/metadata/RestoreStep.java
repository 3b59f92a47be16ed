package dev.quorate.metadata;

import dev.quorate.metadata.codec.FieldReader;
import dev.quorate.metadata.codec.FieldWriter;
import java.util.List;

/// Begins a restore, or takes it to its next stage; see [dev.quorate.metadata.rules.RestoreRules].
public record RestoreStep(RestoreState next, UnknownFields unknown) implements MetadataEntry {
    private static final List<RestoreState.Stage> STAGES = List.of(RestoreState.Stage.values());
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

    public FieldWriter write(FieldWriter to) {
        return to.text(1, next.name())
                .number(2, next.number())
                .number(3, STAGES.indexOf(next.stage()));
    }

    public static RestoreStep read(FieldReader from) {
        String name = from.text(1);
        long number = from.number(2);
        int stage = from.count(3);
        if (stage >= STAGES.size()) {
            throw from.malformed("there is no stage " + stage);
        }
        return new RestoreStep(new RestoreState(name, number, STAGES.get(stage)), from.unknown());
    }
}
