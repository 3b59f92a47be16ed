package dev.quorate.tables.search;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.tables.Shapes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Point;
import org.locationtech.jts.geom.util.AffineTransformation;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;

/// A shape whose predicates hold on the globe, where longitude 180 is -180 and each pole is one
/// point. JTS is planar, so parts at one edge of the map are repeated beyond the other one. Not
/// thread-safe.
final class GlobeShape {
    private final Geometry shape;
    private final RelateNG prepared;

    GlobeShape(Geometry shape) {
        this.shape = shape;
        prepared = RelateNG.prepare(continued(shape));
    }

    /// Whether a shape reaches the antimeridian or a pole.
    static boolean isAtEdge(Geometry shape) {
        Envelope box = shape.getEnvelopeInternal();
        return box.getMinX() <= -180
                || box.getMaxX() >= 180
                || box.getMinY() <= -90
                || box.getMaxY() >= 90;
    }

    /// RelateNG treats a collection as the union of its parts.
    private static Geometry continued(Geometry shape) {
        if (!isAtEdge(shape)) {
            return shape;
        }
        List<Geometry> parts = new ArrayList<>();
        Shapes.simpleParts(shape)
                .filter(part -> !part.isEmpty())
                .forEach(part -> {
                    parts.add(part);
                    if (part.getEnvelopeInternal().getMaxX() >= 180) {
                        parts.add(
                                AffineTransformation.translationInstance(-360, 0).transform(part));
                    }
                    if (part.getEnvelopeInternal().getMinX() <= -180) {
                        parts.add(AffineTransformation.translationInstance(360, 0).transform(part));
                    }
                });
        return shape.getFactory().createGeometryCollection(parts.toArray(Geometry[]::new));
    }

    /// Boxes that the bounding box of every intersecting shape touches.
    static List<Envelope> boxesOf(Geometry shape) {
        List<Envelope> boxes = new ArrayList<>();
        for (Envelope box : LuceneFields.boxesOf(shape)) {
            boxes.add(box);
            if (box.getMaxX() >= 180) {
                boxes.add(new Envelope(-180, -180, box.getMinY(), box.getMaxY()));
            }
            if (box.getMinX() <= -180) {
                boxes.add(new Envelope(180, 180, box.getMinY(), box.getMaxY()));
            }
        }
        boxes.addAll(polesOf(shape));
        return boxes;
    }

    /// The poles that a shape reaches, as edges of the map.
    private static List<Envelope> polesOf(Geometry shape) {
        return isAtEdge(shape)
                ? Stream.of(new Envelope(-180, 180, -90, -90), new Envelope(-180, 180, 90, 90))
                        .filter(shape.getEnvelopeInternal()::intersects)
                        .toList()
                : List.of();
    }

    boolean intersects(Geometry other) {
        return !Collections.disjoint(polesOf(shape), polesOf(other))
                || prepared.evaluate(other, RelatePredicate.intersects());
    }

    boolean contains(Geometry other) {
        if (other instanceof Point && !polesOf(other).isEmpty()) {
            // a pole is in the interior of an area that surrounds it
            return shape.getDimension() == 0
                    ? intersects(other)
                    : prepared.evaluate(
                            other.getFactory().toGeometry(polesOf(other).getFirst()),
                            RelatePredicate.covers());
        }
        return prepared.evaluate(other, RelatePredicate.contains());
    }

    boolean isWithin(Geometry other) {
        return (isAtEdge(shape) || isAtEdge(other))
                ? new GlobeShape(other).contains(shape)
                : prepared.evaluate(other, RelatePredicate.within());
    }
}
