package dev.quorate.internal.sim.cluster;

import dev.quorate.api.StorageFull;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.lane.LaneLog;
import dev.quorate.internal.lane.LogStore;
import dev.quorate.internal.lane.NoSpace;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.sim.Violation;
import dev.quorate.internal.storage.Disk;
import org.jspecify.annotations.Nullable;

/// The log of a simulated node's lanes: events go to the trace. A failure that no injected fault
/// explains is a bug and ends the run.
record SimLog(SimNode node) implements LaneLog {
    /// A failure that the simulator has injected into a state machine or a snapshot.
    static final class Injected extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Injected(String what) {
            super(what);
        }
    }

    @Override
    public void info(String event) {
        node.world().event(node.id().value(), event);
    }

    @Override
    public void warn(String event, @Nullable Throwable cause) {
        error(event, cause);
    }

    @Override
    public void error(String event, @Nullable Throwable cause) {
        info(event);
        switch (cause) {
            case null -> {}
            case Violation violation -> throw violation;
            case PowerCut cut -> throw cut;
            case Injected _,
                    StorageFull _,
                    NoSpace _,
                    GoneBack _,
                    UnknownCommand _,
                    Disk.StorageFailure _,
                    Disk.Unreadable _,
                    LogStore.Unreadable _ -> {}
            case Throwable bug -> throw node.world().unsafe(node.id() + ": " + event, bug);
        }
    }
}
