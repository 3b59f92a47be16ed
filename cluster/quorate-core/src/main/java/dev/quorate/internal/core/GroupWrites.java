package dev.quorate.internal.core;

import dev.quorate.types.LogPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The writes that this node has proposed to one group and whose outcome is open.
///
/// A write is identified by its position in the log: term and index. An entry proposed in an
/// earlier term may still be committed by another leader, so its outcome stays open until its index
/// is applied here or its deadline passes (rule R20).
final class GroupWrites {
    private final ArrayDeque<Request> proposed = new ArrayDeque<>();
    private final List<Request> uncertain = new ArrayList<>();

    /// Receives the outcome of a proposed write.
    interface Listener {
        /// The write's own entry was applied.
        void applied(Request request);

        /// Another entry was committed at its index, or before it in a later term: the write will
        /// never be applied.
        void replaced(Request request);
    }

    void proposed(Request request, LogPosition at) {
        request.proposed(at);
        proposed.add(request);
    }

    /// The replica has entered a term, as leader or not.
    void term(long term, boolean leads) {
        while (!proposed.isEmpty() && (!leads || proposed.getFirst().position().term() != term)) {
            uncertain.add(proposed.removeFirst());
        }
    }

    /// The lowest index of these writes; [Long#MAX_VALUE] if there are none.
    long firstIndex() {
        long first = proposed.isEmpty() ? Long.MAX_VALUE : proposed.getFirst().position().index();
        for (Request request : uncertain) {
            first = Math.min(first, request.position().index());
        }
        return first;
    }

    /// The entry at this position was applied.
    void applied(LogPosition at, Listener settled) {
        while (!proposed.isEmpty() && proposed.getFirst().position().index() <= at.index()) {
            settle(proposed.removeFirst(), at, settled);
        }
        for (int i = uncertain.size() - 1; i >= 0; i--) {
            if (uncertain.get(i).position().index() <= at.index()) {
                settle(uncertain.remove(i), at, settled);
            }
        }
    }

    private static void settle(Request request, LogPosition at, Listener settled) {
        request.settled();
        if (request.position().equals(at)) {
            settled.applied(request);
        } else {
            settled.replaced(request);
        }
    }

    /// Removes and returns the writes up to `index`, which a snapshot has replaced: their outcome
    /// cannot be determined here any more.
    List<Request> skipped(long index) {
        List<Request> lost = new ArrayList<>();
        proposed.removeIf(request -> request.position().index() <= index && lost.add(request));
        uncertain.removeIf(request -> request.position().index() <= index && lost.add(request));
        return lost;
    }

    void forget(Request request) {
        if (!proposed.remove(request)) {
            uncertain.remove(request);
        }
    }
}
