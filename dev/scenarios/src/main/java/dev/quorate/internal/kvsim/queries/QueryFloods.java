package dev.quorate.internal.kvsim.queries;

import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A procedure of a client, and then the node's own code, starts more long queries than a node has
/// places. The queries of all other callers must succeed meanwhile (rule G1).
public final class QueryFloods {
    public static final int PLACES = 32;

    private static final long OWN_CODE = 0;
    private static final long FLOODER = 1;
    private static final long BYSTANDER = 2;
    private static final long HELD_NANOS = 3_000_000_000L;
    private static final int SHARE = 8;

    private final SimQueries program;
    private int running;
    private int open;

    public QueryFloods(SimQueries program) {
        this.program = program;
    }

    public void run() {
        StoreProcess flooded = Objects.requireNonNull(program.anyProcess());
        for (long caller : List.of(FLOODER, OWN_CODE)) {
            for (int i = 0; i < 2 * PLACES; i++) {
                spawn(flooded, caller, () -> hold(flooded));
            }
            program.cluster.simulation().run(Duration.ofSeconds(1));
            if (open != (caller == OWN_CODE ? PLACES : SHARE)) {
                throw program.cluster.unsafe("caller %d has %d queries".formatted(caller, open));
            }

            spawn(flooded, BYSTANDER, () -> gather(flooded));
            for (NodeId node : program.nodes()) {
                if (caller != OWN_CODE || !node.equals(flooded.id)) {
                    spawn(program.process(node), OWN_CODE, () -> gather(program.process(node)));
                }
            }
            program.cluster.await(
                    "the flood to end",
                    Duration.ofMinutes(1),
                    () -> running == 0 ? "" : running + " queries run");
        }
    }

    private void spawn(StoreProcess process, long caller, Runnable query) {
        running++;
        process.spawnPreemptible(
                caller,
                () -> {
                    query.run();
                    running--;
                });
    }

    private static Queries queriesOf(StoreProcess process) {
        return Objects.requireNonNull(process.node.queries());
    }

    private void hold(StoreProcess process) {
        try {
            var _ =
                    queriesOf(process)
                            .job(_ -> {
                                open++;
                                process.sleep(HELD_NANOS);
                                return open--;
                            });
        } catch (RejectedException _) {
            program.count("refused");
        }
    }

    private static void gather(StoreProcess process) {
        var _ =
                queriesOf(process)
                        .within(Duration.ofSeconds(1))
                        .gather(ItemQueries.GATHER, Bytes.EMPTY);
    }
}
