import org.jspecify.annotations.NullMarked;

/// A deterministic simulator of whole clusters, with faults and invariant checks.
@NullMarked
module dev.quorate.sim {
    requires transitive dev.quorate.node;

    exports dev.quorate.sim;
    exports dev.quorate.internal.sim to
            dev.quorate.kvsim;

    opens dev.quorate.internal.sim.workload to
            tools.jackson.databind;
}
