package dev.quorate.node.call;

import dev.quorate.entity.Entity;
import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// The check that a node makes at its start, without a node.
public final class ProgramStarts {
    private ProgramStarts() {}

    /// Why a cluster that has run one program refuses another; empty if it starts.
    public static List<String> differences(Entity<?> first, Entity<?> second) {
        return differences(ShapeComparison.shapeOf(first.type()), first, second);
    }

    /// The differences for one program, whose shape 0.3.0 has stored.
    public static List<String> differencesAfterUpgrade(Entity<?> program) {
        return differences(
                ShapeFacts.without(ShapeComparison.shapeOf(program.type()), ShapeFacts::isFact),
                program,
                program);
    }

    private static List<String> differences(Shape before, Entity<?> first, Entity<?> second) {
        var situation =
                new ShapeComparison.Situation(
                        second.type().changes(),
                        first.version(),
                        /* isShared= */ true,
                        /* isRollback= */ false);
        Shape stored = new ShapeComparison(null, before, situation).merged();
        return new ShapeComparison(
                        Shape.read(new BytesReader(stored.writeTo(new BytesWriter()).finish())),
                        ShapeComparison.shapeOf(second.type()),
                        situation)
                .differences();
    }
}
