package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A closed loop of requests.
///
/// @param generator the program that sends them: [#LOOP] or [#REDIS_BENCHMARK]
/// @param operation the label of a [RequestMix], or a load of an embedded system
/// @param outstanding number of requests in progress
/// @param connections over which they are spread; 0 for one per node
record Load(String generator, String operation, int outstanding, int connections) {
    static final String LOOP = "loop";
    static final String REDIS_BENCHMARK = "redis-benchmark";

    private static final Pattern FORM =
            Pattern.compile("([^:]+)(?::([1-9]\\d{0,3})(?:x([1-9]\\d{0,3}))?)?");

    /// Reads `set`, `set:256` (connections) or `set:50x16` (connections and pipeline depth).
    ///
    /// @param outstanding for the first form, which is one load for each of these numbers
    /// @param connections for the first form
    static List<Load> parse(
            String generator, String text, List<Integer> outstanding, int connections) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new CommandFailure(
                    "\"%s\" is no load. Examples: set, set:256 (connections), set:50x16 (connections with a pipeline each)."
                            .formatted(text));
        }
        RequestMix mix = RequestMix.named(form.group(1));
        boolean isOwn = generator.equals(LOOP);
        if (!isOwn && mix != RequestMix.SET && mix != RequestMix.GET) {
            throw new CommandFailure(
                    "redis-benchmark cannot send %s. Name it in --operations."
                            .formatted(mix.label()));
        }
        if (form.group(2) == null && mix == RequestMix.SET_BATCH) {
            throw new CommandFailure(
                    "set-batch needs its clients and their pipeline, as in set-batch:30x100.");
        }
        if (form.group(2) == null) {
            return outstanding.stream()
                    .map(count ->
                            new Load(generator, mix.label(), count, isOwn ? connections : count))
                    .toList();
        }
        int count = Integer.parseInt(form.group(2));
        int depth = form.group(3) == null ? 1 : Integer.parseInt(form.group(3));
        return List.of(new Load(generator, mix.label(), count * depth, count));
    }

    boolean isOwnLoop() {
        return generator.equals(LOOP);
    }

    boolean isBatch() {
        return operation.equals(RequestMix.SET_BATCH.label());
    }

    /// Requests in progress on each connection; 0 if the connections differ in that.
    int pipeline() {
        return connections == 0 || outstanding % connections != 0 ? 0 : outstanding / connections;
    }

    /// `256`, or `50x16` for pipelines.
    String clients() {
        return pipeline() > 1 ? connections + "x" + pipeline() : Integer.toString(outstanding);
    }
}
