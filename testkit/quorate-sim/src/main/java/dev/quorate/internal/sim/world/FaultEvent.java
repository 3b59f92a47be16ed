package dev.quorate.internal.sim.world;

import dev.quorate.internal.sim.FaultKind;
import java.util.List;
import java.util.Optional;

/// One fault of a run. A seed gives the same fault events whatever other faults occur, so that a
/// single one can be left out.
///
/// @param tick number of the fault injector's tick
/// @param node the affected node; 0 for a fault of the network
public record FaultEvent(long tick, long node, FaultKind kind) {
    /// The position of a kind is part of the meaning of a seed: append new kinds at the end.
    private static final List<FaultKind> KINDS = List.of(FaultKind.values());

    /// Number that is unique among the possible faults of a run.
    public long number() {
        return (tick << 16) + (node << 8) + KINDS.indexOf(kind);
    }

    /// Reads what [#toString()] wrote.
    static Optional<FaultEvent> parse(String text) {
        if (!text.matches("[0-9]{1,9}\\.[0-9]{1,3}\\.[a-z-]+")) {
            return Optional.empty();
        }
        String[] parts = text.split("\\.", 3);
        return FaultKind.named(parts[2])
                .map(kind ->
                        new FaultEvent(Long.parseLong(parts[0]), Long.parseLong(parts[1]), kind));
    }

    @Override
    public String toString() {
        return tick + "." + node + "." + kind.label();
    }
}
