package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.TimedCore;
import java.util.ArrayDeque;

/// Inputs that wait for the next turn of a process.
final class NodeMailbox {
    private final SimNode node;
    private final Invariants invariants;
    private final ProcessPause processPause;
    private final ArrayDeque<NodeInput> waiting = new ArrayDeque<>();
    private int ofPeers;

    NodeMailbox(SimNode node, Invariants invariants, ProcessPause processPause) {
        this.node = node;
        this.invariants = invariants;
        this.processPause = processPause;
    }

    void add(NodeInput input) {
        waiting.add(input);
        ofPeers += input instanceof NodeInput.Received ? 1 : 0;
    }

    /// Whether there is room for another message from a peer.
    boolean hasRoom() {
        return ofPeers < node.world().config.shell().mailboxMax();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void clear() {
        waiting.clear();
        ofPeers = 0;
    }

    /// Delivers waiting inputs to the process until there are none left, the limit is reached, or
    /// the process pauses.
    ///
    /// @return how many more inputs the process may take in this turn after its pause; 0 if it did
    ///   not pause
    int take(TimedCore machine, int most) {
        for (int left = most - 1; left >= 0 && !waiting.isEmpty(); left--) {
            NodeInput input = waiting.removeFirst();
            ofPeers -= input instanceof NodeInput.Received ? 1 : 0;
            node.world().trace.input(node.world().nowNanos(), node.id(), input);
            invariants.input(node.id(), input);
            node.lanes().delivered(input);
            machine.step(input);
            if (left > 0 && processPause.beginsInTurn(node.random())) {
                return left;
            }
        }
        return 0;
    }
}
