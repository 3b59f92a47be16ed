package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.boundary.UserCode;

/// A machine's checkpoint for the threads that write files: it throws only unchecked exceptions,
/// and never passes an interrupt to a file.
record GuardedCheckpoint(StateMachine.Checkpoint state, UserCode code)
        implements StateMachine.Checkpoint {
    private static final String PLACE = "a checkpoint of the state machine";

    @Override
    public void verify() {
        code.run(PLACE, state::verify, this::fail);
    }

    @Override
    public void writeTo(StateMachine.SnapshotWriter out) {
        code.run(
                PLACE,
                () ->
                        state.writeTo((bytes, offset, length) -> {
                            code.clearInterrupt(PLACE);
                            out.write(bytes, offset, length);
                        }),
                this::fail);
    }

    /// Other unchecked exceptions may come from the writer, and its owner reports them.
    private void fail(Throwable failure) {
        RuntimeException thrown =
                failure instanceof RuntimeException unchecked
                        ? unchecked
                        : new UnloadableState("the state machine cannot write its state", failure);
        if (thrown instanceof UnloadableState) {
            code.failed(PLACE, thrown);
        }
        throw thrown;
    }

    @Override
    public void close() {
        code.run(PLACE, state::close);
    }
}
