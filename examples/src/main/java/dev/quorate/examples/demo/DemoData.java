package dev.quorate.examples.demo;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The rows of the demo, in memory. A missing number is NaN.
///
/// @param source where they come from, for the output
record DemoData(
        String source,
        List<Airport> airports,
        List<Route> routes,
        List<Flight> flights,
        Rainfall rainfall) {
    static final int HOURS = 24;

    record Airport(String code, String name, String state, double longitude, double latitude) {
        boolean hasPosition() {
            return !Double.isNaN(longitude + latitude);
        }
    }

    record Route(String origin, String destination) {}

    /// A departure, with its delay in minutes.
    record Flight(String origin, LocalDateTime departure, double delay) {
        boolean hasDelay() {
            return !Double.isNaN(delay);
        }

        long epochMillis() {
            return departure.toInstant(ZoneOffset.UTC).toEpochMilli();
        }
    }

    /// A grid of values, row by row.
    record Rainfall(int width, List<Double> values) {
        int height() {
            return values.size() / width;
        }
    }

    /// The departures in each hour of the day, for each airport that has any.
    Map<String, float[]> schedules() {
        Map<String, float[]> schedules = new TreeMap<>();
        for (Flight flight : flights) {
            float[] hours = schedules.computeIfAbsent(flight.origin(), _ -> new float[HOURS]);
            hours[flight.departure().getHour()]++;
        }
        return schedules;
    }
}
