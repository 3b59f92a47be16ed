package dev.quorate.internal.sim.workload;

import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The invariants of coordination, over what the clients of all nodes have seen. Those that depend
/// on time are checked only while log time is sound.
public final class CoordinationCheck {
    static final int PARTIES = 2;

    /// A holding whose loss has not been reported.
    ///
    /// @param number the fencing token, or the version of a lease
    private record Held(CoordinationProcess process, long id, String name, long number) {}

    /// The clients of one barrier.
    private static final class Arrivals {
        int mayCount;
        int passed;
    }

    private final World world;
    private final List<Held> held = new ArrayList<>();
    private final Map<String, Long> tokens = new TreeMap<>();
    private final Map<DescriptorId, Long> drained = new TreeMap<>();
    private final Map<String, Arrivals> barriers = new TreeMap<>();
    private final Set<String> numbers = new TreeSet<>();
    private final Map<String, Long> conditions = new TreeMap<>();
    private final Map<String, CallResult> changes = new TreeMap<>();
    private int arrivals;
    private int version;

    public CoordinationCheck(World world) {
        this.world = world;
    }

    public void applied(MetadataView view) {
        version = Math.max(version, view.version());
    }

    void lost(CoordinationProcess process, long id) {
        held.removeIf(one -> one.process == process && one.id == id);
    }

    public void crashed(CoordinationProcess process) {
        held.removeIf(one -> one.process == process);
    }

    void requireNothingHeld(CoordinationProcess process) {
        if (held.stream().anyMatch(one -> one.process == process)) {
            throw world.unsafe(process.node.id() + " has holdings after closing");
        }
    }

    /// A client has got a lock, or was elected.
    void leads(CoordinationProcess process, long id, String name, long token) {
        requireEnded(name, Long.MAX_VALUE);
        Long before = tokens.put(name, token);
        if (before != null && before >= token && world.isLogTimeSound()) {
            throw world.unsafe("%s has token %d after %d".formatted(name, token, before));
        }
        held.add(new Held(process, id, name, token));
    }

    private void requireEnded(String name, long upTo) {
        for (Held one : held) {
            if (one.name.equals(name)
                    && one.number <= upTo
                    && world.isLogTimeSound()
                    && (!one.process.isDelayed() || one.process.isHeld(one.id))) {
                throw world.unsafe(
                        "a successor begins before call %d of %s has lost %s at %d"
                                .formatted(one.id, one.process.node.id(), name, one.number));
            }
        }
    }

    /// The highest version that was drained; -1 for none.
    long drained(DescriptorId table) {
        return drained.getOrDefault(table, -1L);
    }

    void leased(CoordinationProcess process, long id, DescriptorId table, long leased) {
        if (leased <= drained(table) && world.isLogTimeSound()) {
            throw world.unsafe(
                    "%s gets a lease on the drained version %d of %s"
                            .formatted(process.node.id(), leased, table));
        }
        held.add(new Held(process, id, table.toString(), leased));
    }

    void endDrain(DescriptorId table, long upTo, CallResult result) {
        if (result instanceof CallResult.Done) {
            requireEnded(table.toString(), upTo);
            drained.merge(table, upTo, Math::max);
        }
    }

    /// The barrier for the next client. Few share one, so that unknown outcomes hide little.
    String arrives() {
        String name = "b" + arrivals++ / (2 * PARTIES);
        barriers.computeIfAbsent(name, _ -> new Arrivals()).mayCount++;
        return name;
    }

    void leaves(String name, CallResult result) {
        Arrivals barrier = Objects.requireNonNull(barriers.get(name));
        switch (result) {
            case CallResult.Done _ -> barrier.passed++;
            case CallResult.Missed _, CallResult.Refused _ -> barrier.mayCount--;
            case CallResult.InDoubt _ -> {}
        }
        if (barrier.passed > barrier.mayCount / PARTIES * PARTIES) {
            throw world.unsafe(
                    "%d clients passed barrier %s, and %d count"
                            .formatted(barrier.passed, name, barrier.mayCount));
        }
    }

    void taken(String sequence, long first, long count) {
        for (long number = first; number < first + count; number++) {
            if (!numbers.add(sequence + " " + number)) {
                throw world.unsafe("sequence " + sequence + " gave out " + number + " twice");
            }
        }
    }

    /// A new change of the catalog, which requires that there is none after `seen`.
    String proposes(long seen) {
        String change = "c" + conditions.size();
        conditions.put(change, seen);
        return change;
    }

    void proposed(String change, CallResult result) {
        changes.put(change, result);
    }

    /// Compares the final catalog with the results of the proposals.
    public void requireCatalog(MetadataView view) {
        Set<String> applied = new TreeSet<>();
        long last = 0;
        for (CommittedEntry entry : view.catalog().entriesAfter(0)) {
            String change = change(MetadataCodec.decode(entry.data()));
            if (!applied.add(change) || last > conditions.getOrDefault(change, -1L)) {
                throw world.unsafe(
                        "change " + change + " was applied twice, or against its condition");
            }
            last = entry.index();
        }
        changes.forEach((change, result) -> {
            if (!(result instanceof CallResult.InDoubt)
                    && applied.contains(change) != (result instanceof CallResult.Done)) {
                throw world.unsafe(
                        "change %s ended with %s; applied: %s"
                                .formatted(change, result, applied.contains(change)));
            }
        });
    }

    private String change(MetadataEntry entry) {
        return switch (entry) {
            case CatalogEntry.Once once -> change(once.entry());
            case MetadataEntry.Batch batch -> change(batch.entries().getFirst());
            case MetadataEntry.CatalogDdl ddl -> ddl.payload().toUtf8();
            default -> throw world.unsafe("the catalog contains " + entry);
        };
    }
}
