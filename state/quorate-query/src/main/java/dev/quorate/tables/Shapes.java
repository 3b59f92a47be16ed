package dev.quorate.tables;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.CoordinateFilter;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.GeometryCollection;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LineString;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Point;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.geom.util.AffineTransformation;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;
import org.locationtech.jts.operation.valid.IsValidOp;
import org.locationtech.jts.operation.valid.TopologyValidationError;

/// Creates and checks shapes: JTS geometries whose x is the longitude and y the latitude.
///
/// Edges are straight in these coordinates. One that spans more than 180° of longitude goes the
/// short way, across the antimeridian, unless both its ends are on that line.
///
/// Longitude 180 equals -180, and each pole is one point.
public final class Shapes {
    static final GeometryFactory FACTORY = new GeometryFactory();

    /// Files of shapes have rounding errors at the edge of the map.
    private static final double TOLERANCE = 1e-9;

    private Shapes() {}

    /// A point.
    public static Point point(double longitude, double latitude) {
        Point point = FACTORY.createPoint(new Coordinate(longitude, latitude));
        checkCoordinates("point", point);
        return point;
    }

    /// A box; it crosses the antimeridian if `west` is greater than `east`.
    public static Geometry box(double west, double south, double east, double north) {
        InvalidInput.requireRange("west", west, -180, 180);
        InvalidInput.requireRange("east", east, -180, 180);
        InvalidInput.requireRange("north", north, south, 90);
        double middle = (west + east) / 2 + (east >= west ? 0 : west + east > 0 ? -180 : 180);
        Coordinate[] ring = {
            new Coordinate(west, south),
            new Coordinate(middle, south),
            new Coordinate(east, south),
            new Coordinate(east, north),
            new Coordinate(middle, north),
            new Coordinate(west, north),
            new Coordinate(west, south)
        };
        return normalize("box", FACTORY.createPolygon(ring));
    }

    /// A shape in well-known text, such as `POLYGON ((0 0, 1 0, 1 1, 0 0))`.
    public static Geometry parse(String text) {
        return parse("shape", text);
    }

    /// Like [#parse(String)].
    ///
    /// @param subject names it in errors
    public static Geometry parse(String subject, String text) {
        Geometry shape;
        try {
            shape = new WKTReader(FACTORY).read(text);
        } catch (ParseException | IllegalArgumentException failure) {
            throw invalid(subject, String.valueOf(failure.getMessage()));
        }
        return normalize(subject, shape);
    }

    /// Checks a shape, and splits it at the antimeridian. It accepts its own results unchanged.
    ///
    /// @param subject names it in errors
    public static Geometry normalize(String subject, Geometry shape) {
        checkCoordinates(subject, shape);
        List<Geometry> parts = simpleParts(shape).toList();
        List<Geometry> unwrapped = parts.stream().map(part -> unwrap(subject, part)).toList();
        if (IntStream.range(0, parts.size())
                .allMatch(i -> parts.get(i).equalsExact(unwrapped.get(i)))) {
            requireValid(subject, shape);
            return FACTORY.createGeometry(shape);
        }
        List<Geometry> pieces = new ArrayList<>();
        for (Geometry part : unwrapped) {
            requireValid(subject, part);
            for (int shift = -360; shift <= 360; shift += 360) {
                Geometry piece =
                        part.intersection(
                                FACTORY.toGeometry(
                                        new Envelope(shift - 180, shift + 180, -90, 90)));
                simpleParts(shiftedBack(piece, shift, shape))
                        .filter(one -> !one.isEmpty() && one.getDimension() == part.getDimension())
                        .forEach(pieces::add);
            }
        }
        Geometry split = FACTORY.buildGeometry(pieces);
        if (!split.isValid()) { // polygons may overlap in a collection, but not in a MultiPolygon
            split = FACTORY.createGeometryCollection(pieces.toArray(Geometry[]::new));
            requireValid(subject, split);
        }
        checkCoordinates(subject, split);
        return split;
    }

    /// Moves a piece onto the map. Its vertices get their given longitudes, which the shift has
    /// rounded.
    private static Geometry shiftedBack(Geometry piece, int shift, Geometry given) {
        if (shift == 0 || piece.isEmpty()) {
            return piece;
        }
        Map<Double, Double> exact = new HashMap<>();
        for (Coordinate at : given.getCoordinates()) {
            exact.put(at.x + shift, at.x);
        }
        Geometry moved = piece.copy();
        moved.apply((CoordinateFilter) at -> at.setX(exact.getOrDefault(at.x, at.x - shift)));
        moved.geometryChanged();
        return moved;
    }

    /// The points, lines and polygons of a shape.
    public static Stream<Geometry> simpleParts(Geometry shape) {
        return shape instanceof GeometryCollection
                ? IntStream.range(0, shape.getNumGeometries())
                        .mapToObj(shape::getGeometryN)
                        .flatMap(Shapes::simpleParts)
                : Stream.of(shape);
    }

    static void checkCoordinates(String subject, Geometry shape) {
        if (shape.isEmpty()) {
            throw invalid(subject, "the shape is empty; write null instead");
        }
        for (Coordinate at : shape.getCoordinates()) {
            if (!Double.isFinite(at.x) || !Double.isFinite(at.y)) {
                throw new InvalidInput(
                        InvalidInput.Problem.NOT_FINITE,
                        subject,
                        "the coordinates (%s %s) are not finite".formatted(at.x, at.y));
            }
            if (Math.abs(at.x) > 180 + TOLERANCE || Math.abs(at.y) > 90 + TOLERANCE) {
                throw invalid(
                        subject,
                        "(%s %s) is not on the globe: first the longitude, up to ±180, then the latitude, up to ±90"
                                .formatted(at.x, at.y));
            }
        }
    }

    private static void requireValid(String subject, Geometry shape) {
        TopologyValidationError error = new IsValidOp(shape).getValidationError();
        if (error != null) {
            throw invalid(
                    subject,
                    "invalid %s: %s at (%s %s); JTS's GeometryFixer repairs most"
                            .formatted(
                                    shape.getGeometryType(),
                                    error.getMessage(),
                                    error.getCoordinate().x,
                                    error.getCoordinate().y));
        }
    }

    /// Continues longitudes beyond ±180 where an edge crosses the antimeridian.
    private static Geometry unwrap(String subject, Geometry part) {
        if (part instanceof Polygon polygon && !part.isEmpty()) {
            LinearRing shell = unwrapRing(subject, polygon.getExteriorRing());
            LinearRing[] holes = new LinearRing[polygon.getNumInteriorRing()];
            for (int i = 0; i < holes.length; i++) {
                LinearRing hole = unwrapRing(subject, polygon.getInteriorRingN(i));
                double shift =
                        hole.isEmpty()
                                ? 0
                                : 360
                                        * Math.rint(
                                                (shell.getEnvelopeInternal().centre().x
                                                                - hole.getEnvelopeInternal()
                                                                        .centre()
                                                                        .x)
                                                        / 360);
                holes[i] =
                        (LinearRing)
                                AffineTransformation.translationInstance(shift, 0).transform(hole);
            }
            return FACTORY.createPolygon(shell, holes);
        }
        return part instanceof LineString
                ? FACTORY.createLineString(unwrapPath(subject, part.getCoordinates()))
                : part;
    }

    private static LinearRing unwrapRing(String subject, LinearRing ring) {
        Coordinate[] points = unwrapPath(subject, ring.getCoordinates());
        if (points.length > 0 && !points[0].equals2D(points[points.length - 1])) {
            throw invalid(
                    subject,
                    "a ring goes around a pole; close it along the antimeridian and the pole");
        }
        return FACTORY.createLinearRing(points);
    }

    private static Coordinate[] unwrapPath(String subject, Coordinate[] points) {
        Coordinate[] unwrapped = new Coordinate[points.length];
        double shift = 0;
        for (int i = 0; i < points.length; i++) {
            double before = points[Math.max(0, i - 1)].x;
            double x = points[i].x;
            if (Math.abs(x - before) > 180
                    && Math.min(Math.abs(x), Math.abs(before)) < 180 - TOLERANCE) {
                shift += x < before ? 360 : -360;
            }
            if (Math.abs(shift) > 360) {
                throw invalid(subject, "the shape goes around the globe more than once; split it");
            }
            unwrapped[i] = new Coordinate(x + shift, points[i].y);
        }
        return unwrapped;
    }

    private static InvalidInput invalid(String subject, String detail) {
        return new InvalidInput(InvalidInput.Problem.INVALID_SHAPE, subject, detail);
    }
}
