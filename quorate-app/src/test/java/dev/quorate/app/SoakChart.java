package dev.quorate.app;

import java.util.ArrayList;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Lines over time, in panels with one time axis. Thread-safe.
final class SoakChart {
    private static final int WIDTH = 900;
    private static final int HEIGHT = 100;
    private static final int MARGIN = 50;
    private static final List<String> COLOURS =
            List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#000000");

    private record Point(double seconds, double value) {}

    private final Map<String, Map<String, List<Point>>> panels = new LinkedHashMap<>();
    private double endSeconds = 1;

    synchronized void add(String panel, String line, double seconds, double value) {
        points(panel, line).add(new Point(seconds, value));
        endSeconds = Math.max(endSeconds, seconds);
    }

    synchronized List<Double> values(String panel, String line) {
        return points(panel, line).stream().map(Point::value).toList();
    }

    private List<Point> points(String panel, String line) {
        return panels.computeIfAbsent(panel, _ -> new TreeMap<>())
                .computeIfAbsent(line, _ -> new ArrayList<>());
    }

    synchronized String svg() {
        Formatter svg = new Formatter(Locale.ROOT);
        svg.format(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d'"
                        + " font-family='sans-serif' font-size='12'>%n",
                WIDTH + 2 * MARGIN, panels.size() * (HEIGHT + MARGIN) + MARGIN);
        svg.format("<rect width='100%%' height='100%%' fill='white'/>%n");
        int top = MARGIN;
        for (var panel : panels.entrySet()) {
            svg.format(
                    "<g transform='translate(%d %d)'><text y='-6' font-weight='bold'>%s</text>%n",
                    MARGIN, top, panel.getKey());
            draw(panel.getValue(), svg);
            svg.format("</g>%n");
            top += HEIGHT + MARGIN;
        }
        return svg.format("</svg>%n").toString();
    }

    private void draw(Map<String, List<Point>> lines, Formatter svg) {
        double max =
                Math.ceil(
                        lines.values().stream()
                                .flatMap(List::stream)
                                .mapToDouble(Point::value)
                                .reduce(1, Math::max));
        svg.format("<rect width='%d' height='%d' fill='none' stroke='#bbb'/>%n", WIDTH, HEIGHT);
        svg.format(
                "<g text-anchor='end'><text x='-4' y='10'>%.0f</text><text x='-4' y='%d'>0</text>",
                max, HEIGHT);
        svg.format("<text x='%d' y='%d'>%.0f s</text></g>%n", WIDTH, HEIGHT + 14, endSeconds);
        int index = 0;
        for (var line : lines.entrySet()) {
            String colour = COLOURS.get(index++);
            svg.format(
                    "<text x='%d' y='-6' fill='%s'>%s</text>",
                    200 + 100 * index, colour, line.getKey());
            svg.format("<polyline fill='none' stroke='%s' points='", colour);
            line.getValue()
                    .forEach(point ->
                            svg.format(
                                    "%.1f,%.1f ",
                                    WIDTH * point.seconds() / endSeconds,
                                    HEIGHT * (1 - point.value() / max)));
            svg.format("'/>%n");
        }
    }
}
