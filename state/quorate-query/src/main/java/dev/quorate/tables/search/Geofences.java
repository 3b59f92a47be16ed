package dev.quorate.tables.search;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.ServiceClient;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.tables.Shapes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Point;
import org.locationtech.jts.geom.PrecisionModel;
import org.locationtech.jts.index.strtree.STRtree;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;
import org.locationtech.jts.io.WKTWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Named areas, and the events when an entity enters or leaves them. Each report carries the fences
/// that contain its position, and the entity's key derives the events: they occur once, whichever
/// nodes report. Every node must host [#FENCES] and [#PRESENCE]. Thread-safe.
public final class Geofences {
    private static final String KEY = "fences";
    private static final Logger LOG = LoggerFactory.getLogger(Geofences.class);

    /// By default, well-known text is rounded to 16 decimal places.
    private static final PrecisionModel ALL_DIGITS = new PrecisionModel(1e300);

    /// The fences of the cluster, under one key.
    public static final Service<Definition, Long, Fences> FENCES =
            Json.service("quorate.fences", FenceState::new);

    /// The fences that each entity is in. Watch an entity's key for its [Transitions].
    public static final Service<Presence, Void, Transitions> PRESENCE =
            Json.service("quorate.presence", PresenceState::new);

    /// Sets a fence.
    ///
    /// @param area in well-known text; empty removes the fence
    public record Definition(String name, String area) {}

    /// The fences by name; none if the caller has this version already.
    public record Fences(long version, SortedMap<String, String> areas) {}

    /// The fences that contain an entity.
    public record Presence(List<String> fences) {}

    /// What a report has changed. A read returns the entity's fences as entered.
    public record Transitions(List<String> entered, List<String> exited) {}

    private record Fence(String name, Geometry area) {}

    private record Index(long version, STRtree fences) {}

    private final ServiceClient<Definition, Long, Fences> fences;
    private final ServiceClient<Presence, Void, Transitions> presence;
    private volatile Index index = index(new Fences(0, new TreeMap<>()));

    /// Creates a client.
    public Geofences(Quorate node) {
        fences = node.service(FENCES);
        presence = node.service(PRESENCE);
    }

    /// Adds or replaces a fence; an entity enters or leaves it with its next report.
    public void define(String name, Geometry area) {
        WKTWriter text = new WKTWriter();
        text.setPrecisionModel(ALL_DIGITS);
        var _ = fences.write(KEY, new Definition(name, text.write(Shapes.normalize(name, area))));
    }

    /// Removes a fence.
    public void remove(String name) {
        var _ = fences.write(KEY, new Definition(name, ""));
    }

    /// Reports a position, with one read and one write. A boundary counts as inside.
    public Transitions report(String entity, Point at) {
        var _ = Shapes.normalize(entity, at);
        Index known = index;
        Fences present = fences.read(KEY, known.version());
        if (present.version() != known.version()) {
            known = index(present);
            index = known;
        }
        Set<String> inside = new TreeSet<>();
        GlobeShape position = new GlobeShape(at);
        for (Envelope box : GlobeShape.boxesOf(at)) {
            known.fences()
                    .query(
                            box,
                            item -> {
                                if (item instanceof Fence fence
                                        && position.intersects(fence.area())) {
                                    inside.add(fence.name());
                                }
                            });
        }
        return presence.write(entity, new Presence(List.copyOf(inside)));
    }

    private static Index index(Fences all) {
        STRtree tree = new STRtree();
        all.areas()
                .forEach((name, text) -> {
                    for (Geometry part : partsOf(name, text)) {
                        tree.insert(part.getEnvelopeInternal(), new Fence(name, part));
                    }
                });
        tree.build();
        return new Index(all.version(), tree);
    }

    /// Each part is checked alone, since a stored MultiPolygon may have overlapping ones.
    private static List<Geometry> partsOf(String name, String text) {
        try {
            return Shapes.simpleParts(new WKTReader().read(text))
                    .filter(part -> !part.isEmpty())
                    .map(part -> Shapes.normalize(name, part))
                    .toList();
        } catch (ParseException | IllegalArgumentException invalid) {
            LOG.warn(
                    "Fence {} is ignored until it is defined again: {}",
                    name,
                    invalid.getMessage());
            return List.of();
        }
    }

    /// A state with one value per key.
    private abstract static class Keyed<C, Q, A, V>
            implements MovableState<C, Q, A, Map<String, V>> {
        final Map<String, V> values = new TreeMap<>();

        @Override
        public Map<String, V> save() {
            return values;
        }

        @Override
        public Map<String, V> save(String key) {
            return Map.of(key, Objects.requireNonNull(values.get(key)));
        }

        @Override
        public void load(Map<String, V> saved) {
            values.putAll(saved);
        }

        @Override
        public void add(Map<String, V> saved) {
            values.putAll(saved);
        }

        @Override
        public Collection<String> keys() {
            return values.keySet();
        }

        @Override
        public void remove(String key) {
            values.remove(key);
        }
    }

    private static final class FenceState extends Keyed<Definition, Long, Fences, Fences> {
        @Override
        public Fences apply(ServiceCommand<Definition> command) {
            SortedMap<String, String> areas = query(command.key(), -1L).areas();
            areas.put(command.command().name(), command.command().area());
            areas.remove(command.command().name(), "");
            values.put(command.key(), new Fences(command.stampMicros(), areas));
            return query(command.key(), command.stampMicros());
        }

        @Override
        public Fences query(String key, Long known) {
            Fences all = values.getOrDefault(key, new Fences(0, new TreeMap<>()));
            return all.version() == known ? new Fences(known, new TreeMap<>()) : all;
        }
    }

    private static final class PresenceState extends Keyed<Presence, Void, Transitions, Presence> {
        @Override
        public Transitions apply(ServiceCommand<Presence> report) {
            List<String> before = fencesOf(report.key());
            List<String> now = report.command().fences();
            if (now.isEmpty()) {
                values.remove(report.key());
            } else {
                values.put(report.key(), report.command());
            }
            return new Transitions(
                    now.stream().filter(name -> !before.contains(name)).toList(),
                    before.stream().filter(name -> !now.contains(name)).toList());
        }

        @Override
        public Transitions query(String entity, Void unused) {
            return new Transitions(fencesOf(entity), List.of());
        }

        private List<String> fencesOf(String entity) {
            return values.getOrDefault(entity, new Presence(List.of())).fences();
        }
    }
}
