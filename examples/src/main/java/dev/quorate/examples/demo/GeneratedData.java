package dev.quorate.examples.demo;

import dev.quorate.examples.demo.DemoData.Airport;
import dev.quorate.examples.demo.DemoData.Flight;
import dev.quorate.examples.demo.DemoData.Rainfall;
import dev.quorate.examples.demo.DemoData.Route;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Invented airports, routes, flights and rainfall. Equal seeds give equal data.
final class GeneratedData {
    private static final int AIRPORTS = 1_000;
    private static final int SERVED_AIRPORTS = 200;
    private static final int ROUTES = 3_000;
    private static final int FLIGHTS = 8_000;
    private static final int DAYS = 56;
    private static final int WIDTH = 120;
    private static final int HEIGHT = 60;
    private static final LocalDateTime START = LocalDateTime.of(2026, 1, 1, 0, 0);
    private static final List<String> NAMES =
            List.of(
                    "Alder", "Birch", "Cedar", "Eagle", "Fox", "Granite", "Heron", "Maple", "Otter",
                    "Pine", "Silver", "Willow");
    private static final List<String> PLACES =
            List.of(
                    "Bay", "Creek", "Falls", "Harbor", "Lake", "Mesa", "Ridge", "Springs",
                    "Valley");
    private static final List<String> KINDS =
            List.of("Airfield", "County", "International", "Municipal", "Regional");

    private final Random random;

    private GeneratedData(long seed) {
        random = new Random(seed);
    }

    static DemoData of(long seed) {
        GeneratedData next = new GeneratedData(seed);
        return new DemoData(
                "generated from seed " + seed + ", not real",
                IntStream.range(0, AIRPORTS).mapToObj(next::airport).toList(),
                Stream.generate(() -> new Route(next.served(), next.served()))
                        .filter(route -> !route.origin().equals(route.destination()))
                        .distinct()
                        .limit(ROUTES)
                        .toList(),
                Stream.generate(next::flight).limit(FLIGHTS).toList(),
                new Rainfall(
                        WIDTH, IntStream.range(0, WIDTH * HEIGHT).mapToObj(next::rain).toList()));
    }

    private Airport airport(int number) {
        double east = random.nextDouble();
        double north = random.nextDouble();
        return new Airport(
                code(number),
                pick(NAMES) + " " + pick(PLACES) + " " + pick(KINDS),
                "S" + (1 + (int) (east * 5) + 5 * (int) (north * 4)),
                -110 + 20 * east,
                32 + 12 * north);
    }

    private String pick(List<String> words) {
        return words.get(random.nextInt(words.size()));
    }

    private static String code(int number) {
        return "G" + (1_000 + number);
    }

    /// Low numbers are more frequent, which makes them hubs.
    private String served() {
        return code((int) (SERVED_AIRPORTS * Math.pow(random.nextDouble(), 2)));
    }

    private Flight flight() {
        int minute = 300 + random.nextInt(540) + random.nextInt(540);
        return new Flight(
                served(),
                START.plusDays(random.nextInt(DAYS)).plusMinutes(minute),
                Math.rint(-15 - 22 * Math.log(1 - random.nextDouble())));
    }

    private double rain(int cell) {
        int row = cell / WIDTH;
        return Math.rint(200 + 1_500 * Math.sin(Math.PI * row / HEIGHT) * random.nextDouble());
    }
}
