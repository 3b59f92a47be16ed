package dev.quorate.tables.search;

import dev.quorate.tables.Shapes;
import java.util.List;
import java.util.stream.DoubleStream;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.GeometryComponentFilter;
import org.locationtech.jts.geom.LineString;
import org.locationtech.jts.geom.Point;

/// Distances in metres on a sphere with the Earth's mean radius.
public final class Sphere {
    /// The radius.
    public static final double RADIUS_METRES = 6_371_008.8;

    /// The greatest distance.
    public static final double HALF_CIRCUMFERENCE_METRES = Math.PI * RADIUS_METRES;

    /// Edges are straight on the map, and are followed by great circles of at most this length.
    private static final double STEP_DEGREES = 0.1;

    /// Covers the difference between these and the edges, and rounding.
    private static final double MARGIN_DEGREES = 0.001;

    private Sphere() {}

    /// The distance from a point to the nearest point of a shape; 0 within it.
    public static double distance(Point from, Geometry shape) {
        if (GlobeShape.isAtEdge(from) && new GlobeShape(from).intersects(shape)) {
            return 0;
        }
        if (shape instanceof Point point) {
            return RADIUS_METRES * angle(unit(from.getCoordinate()), unit(point.getCoordinate()));
        }
        if (Shapes.simpleParts(shape).anyMatch(from::intersects)) {
            return 0;
        }
        double[] at = unit(from.getCoordinate());
        double[] least = {Math.PI};
        shape.apply(
                (GeometryComponentFilter)
                        part -> {
                            if (part instanceof Point || part instanceof LineString) {
                                Coordinate[] path = part.getCoordinates();
                                for (int i = 0; i < path.length; i++) {
                                    least[0] =
                                            Math.min(
                                                    least[0],
                                                    toEdge(at, path[Math.max(0, i - 1)], path[i]));
                                }
                            }
                        });
        return RADIUS_METRES * least[0];
    }

    private static double toEdge(double[] at, Coordinate from, Coordinate to) {
        int steps = Math.max(1, (int) Math.ceil(from.distance(to) / STEP_DEGREES));
        double[] start = unit(from);
        double least = angle(at, start);
        for (int step = 1; step <= steps; step++) {
            double[] end =
                    unit(
                            new Coordinate(
                                    from.x + (to.x - from.x) * step / steps,
                                    from.y + (to.y - from.y) * step / steps));
            double[] normal = cross(start, end);
            double length = Math.sqrt(dot(normal, normal));
            boolean isBeside =
                    length > 1e-12
                            && dot(cross(start, at), normal) > 0
                            && dot(cross(at, end), normal) > 0;
            least =
                    Math.min(
                            least,
                            isBeside
                                    ? Math.asin(Math.min(1, Math.abs(dot(at, normal)) / length))
                                    : angle(at, end));
            start = end;
        }
        return least;
    }

    /// Boxes that contain all points within a distance; two across the antimeridian.
    static List<Envelope> around(Point centre, double metres) {
        double reach = Math.toDegrees(metres / RADIUS_METRES) + MARGIN_DEGREES;
        double south = centre.getY() - reach;
        double north = centre.getY() + reach;
        if (south <= -90 || north >= 90) {
            return List.of(new Envelope(-181, 181, south, north));
        }
        double width =
                Math.toDegrees(
                        Math.asin(
                                Math.min(
                                        1,
                                        Math.sin(Math.toRadians(reach))
                                                / Math.cos(Math.toRadians(centre.getY())))));
        return DoubleStream.of(-360, 0, 360)
                .mapToObj(shift ->
                        new Envelope(
                                centre.getX() + shift - width,
                                centre.getX() + shift + width,
                                south,
                                north))
                .filter(box -> box.getMaxX() >= -180 && box.getMinX() <= 180)
                .toList();
    }

    private static double[] unit(Coordinate at) {
        double longitude = Math.toRadians(at.x);
        double latitude = Math.toRadians(at.y);
        return new double[] {
            Math.cos(latitude) * Math.cos(longitude),
            Math.cos(latitude) * Math.sin(longitude),
            Math.sin(latitude)
        };
    }

    private static double angle(double[] a, double[] b) {
        double[] normal = cross(a, b);
        return Math.atan2(Math.sqrt(dot(normal, normal)), dot(a, b));
    }

    private static double dot(double[] a, double[] b) {
        return a[0] * b[0] + a[1] * b[1] + a[2] * b[2];
    }

    private static double[] cross(double[] a, double[] b) {
        return new double[] {
            a[1] * b[2] - a[2] * b[1], a[2] * b[0] - a[0] * b[2], a[0] * b[1] - a[1] * b[0]
        };
    }
}
