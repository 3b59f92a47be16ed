package dev.quorate.internal.metadata.codec;

import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import java.util.List;

/// The fields of the steps of a restore. Tags are never changed or reused.
final class RestoreFields {
    private static final List<RestoreState.Stage> STAGES = List.of(RestoreState.Stage.values());

    private RestoreFields() {}

    static FieldWriter write(FieldWriter to, RestoreStep step) {
        RestoreState next = step.next();
        return to.text(1, next.name())
                .number(2, next.number())
                .number(3, STAGES.indexOf(next.stage()));
    }

    static RestoreStep read(FieldReader from) {
        String name = from.text(1);
        long number = from.number(2);
        int stage = from.count(3);
        if (stage >= STAGES.size()) {
            throw from.malformed("there is no stage " + stage);
        }
        return new RestoreStep(new RestoreState(name, number, STAGES.get(stage)), from.unknown());
    }
}
