package dev.quorate.internal.sim.world;

import static java.util.stream.Collectors.joining;

import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A smaller form of the run that a seed gives: fewer groups, clients and faults, and a shorter
/// storm. Empty values stay as drawn from the seed.
///
/// @param groups maximum number of data groups
/// @param clients maximum number of clients
/// @param faults the only kinds of faults; a kind that the seed did not draw has its usual
///   frequency
/// @param stormMillis maximum duration of the storm
/// @param strikes the only fault events; does not limit faults that are chances per occasion
/// @param edition of the simulator, which decides what a seed means; see [#EDITION]
public record Variant(
        Optional<Integer> groups,
        Optional<Integer> clients,
        Optional<List<FaultKind>> faults,
        Optional<Integer> stormMillis,
        Optional<List<FaultEvent>> strikes,
        int edition) {
    /// The present edition of the simulator. A change that gives most seeds another run begins a
    /// new one, and recorded seeds name theirs, as in `0x2a@1`.
    public static final int EDITION = 4;

    /// The run as drawn from the seed.
    public static final Variant AS_DRAWN =
            new Variant(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    EDITION);

    private static final String USAGE =
            "write groups=1,clients=2,faults=crash+cut,storm=500 (milliseconds), or faults=none";

    /// The size of a run.
    public record Shape(SimConfig config, Faults faults, Duration storm) {
        /// The variant that reduces any larger run to this size.
        public Variant variant() {
            return new Variant(
                    Optional.of(config.groups()),
                    Optional.of(config.load().clients()),
                    Optional.of(faults.kinds()),
                    Optional.of((int) storm.toMillis()),
                    Optional.empty(),
                    EDITION);
        }
    }

    public Variant {
        faults = faults.map(List::copyOf);
        strikes = strikes.map(List::copyOf);
    }

    private Variant withGroups(int most) {
        return new Variant(Optional.of(most), clients, faults, stormMillis, strikes, edition);
    }

    private Variant withClients(int most) {
        return new Variant(groups, Optional.of(most), faults, stormMillis, strikes, edition);
    }

    private Variant withFaults(List<FaultKind> by) {
        return new Variant(groups, clients, Optional.of(by), stormMillis, strikes, edition);
    }

    private Variant withStorm(int millis) {
        return new Variant(groups, clients, faults, Optional.of(millis), strikes, edition);
    }

    private Variant withStrikes(List<FaultEvent> by) {
        return new Variant(groups, clients, faults, stormMillis, Optional.of(by), edition);
    }

    /// This variant in another edition.
    public Variant inEdition(int other) {
        return new Variant(groups, clients, faults, stormMillis, strikes, other);
    }

    /// Whether the run has what edition 2 has added: the latest cluster version by default, faults
    /// that aim at steps, and clients that repeat and abandon calls.
    public boolean isHarsh() {
        return edition >= 2;
    }

    /// Reduces the size of a run.
    public Shape reduce(Shape drawn) {
        SimConfig config = drawn.config();
        int fewerGroups = Math.min(groups.orElse(config.groups()), config.groups());
        int fewerClients =
                Math.min(clients.orElse(config.load().clients()), config.load().clients());
        long millis = drawn.storm().toMillis();
        return new Shape(
                config.resized(config.nodes(), fewerGroups)
                        .withClients(fewerClients, config.load().thinkMax()),
                faults.map(drawn.faults()::exactly).orElse(drawn.faults()),
                Duration.ofMillis(
                        Math.min(stormMillis.map(Integer::longValue).orElse(millis), millis)));
    }

    /// The next smaller variants, the smallest first.
    public List<Variant> smaller() {
        List<Variant> next = new ArrayList<>();
        smaller(stormMillis, 250).forEach(less -> next.add(withStorm(less)));
        smaller(groups, 1).forEach(less -> next.add(withGroups(less)));
        smaller(clients, 1).forEach(less -> next.add(withClients(less)));
        fewer(faults.orElse(List.of())).forEach(kinds -> next.add(withFaults(kinds)));
        return next;
    }

    /// Variants with fewer of the faults that occurred, the fewest first. Useful only with the same
    /// seed.
    public List<Variant> withFewerFaults(List<FaultEvent> occurred) {
        return fewer(occurred).stream().map(this::withStrikes).toList();
    }

    /// The minimum, a half, and one or a quarter less.
    private static List<Integer> smaller(Optional<Integer> number, int least) {
        List<Integer> candidates = new ArrayList<>();
        int now = number.orElse(least);
        for (int candidate : List.of(least, now / 2, least == 1 ? now - 1 : now * 3 / 4)) {
            if (candidate >= least && candidate < now && !candidates.contains(candidate)) {
                candidates.add(candidate);
            }
        }
        return candidates;
    }

    /// Both halves, then the list without each single element.
    private static <T> List<List<T>> fewer(List<T> all) {
        List<List<T>> candidates = new ArrayList<>();
        if (all.size() > 2) {
            candidates.add(all.subList(0, all.size() / 2));
            candidates.add(all.subList(all.size() / 2, all.size()));
        }
        for (T left : all) {
            candidates.add(all.stream().filter(one -> !one.equals(left)).toList());
        }
        return candidates;
    }

    // ---- text ----------------------------------------------------------------------------------

    /// The command that replays the run.
    public String replay(String scenario, long seed) {
        String words = toString();
        return "./quorate sim --scenario %s --seed 0x%x%s%s"
                .formatted(
                        scenario,
                        seed,
                        edition == EDITION ? "" : "@" + edition,
                        words.isEmpty() ? "" : " --with " + words);
    }

    /// Parses the result of [#toString()].
    ///
    /// @throws IllegalArgumentException with a message for the user, if the text is invalid
    public static Variant parse(String words) {
        Variant variant = AS_DRAWN;
        for (String word : words.split(",", -1)) {
            String[] sides = word.split("=", 2);
            if (sides.length != 2) {
                throw new IllegalArgumentException(word + " is not name=value; " + USAGE);
            }
            variant = variant.with(sides[0], sides[1]);
        }
        return variant;
    }

    private Variant with(String what, String value) {
        return switch (what) {
            case "groups" -> withGroups(number(value));
            case "clients" -> withClients(number(value));
            case "faults" -> withFaults(all(value, "kind of fault", FaultKind::named));
            case "storm" -> withStorm(number(value));
            case "strikes" -> withStrikes(all(value, "fault", FaultEvent::parse));
            default -> throw new IllegalArgumentException("unknown limit " + what + "; " + USAGE);
        };
    }

    private static int number(String text) {
        try {
            int number = Integer.parseInt(text);
            if (number > 0) {
                return number;
            }
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException(text + " is not a number; " + USAGE, malformed);
        }
        throw new IllegalArgumentException(text + " is not positive; " + USAGE);
    }

    private static <T> List<T> all(String text, String what, Function<String, Optional<T>> named) {
        List<T> all = new ArrayList<>();
        for (String label : text.equals("none") ? new String[0] : text.split("\\+", -1)) {
            all.add(
                    named.apply(label)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "unknown %s %s; %s".formatted(what, label, USAGE))));
        }
        return all;
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        groups.ifPresent(number -> words.add("groups=" + number));
        clients.ifPresent(number -> words.add("clients=" + number));
        faults.ifPresent(kinds -> words.add("faults=" + words(kinds, FaultKind::label)));
        stormMillis.ifPresent(millis -> words.add("storm=" + millis));
        strikes.ifPresent(all -> words.add("strikes=" + words(all, FaultEvent::toString)));
        return String.join(",", words);
    }

    private static <T> String words(List<T> all, Function<T, String> label) {
        return all.isEmpty() ? "none" : all.stream().map(label).collect(joining("+"));
    }
}
