package dev.quorate.internal.enrolment;

import java.util.List;

/// Decides whether a directory may run under another name than the one that it has saved (rule F7
/// of ADR 2). If it is a copy, it and its original could vote on both sides of a partition.
///
/// @param saved the node's address in its catalog or ticket
/// @param name the address that it announces now
public record Renaming(String saved, String name, Origin origin) {
    /// The value of `links.moved-from` for a volume that has another machine and address at each
    /// start.
    public static final String ANY = "any";

    /// Whether the directory is the one in which the node has last run.
    public enum Origin {
        SAME,
        /// It was copied, or its volume is on another machine.
        OTHER,
        /// It has not run with a build that records this.
        UNKNOWN
    }

    /// How the node starts.
    public enum Verdict {
        START,
        /// It takes no part in any group until every peer has accepted this start. A peer accepts
        /// only one of two twins.
        AWAIT_PEERS,
        REFUSE
    }

    /// Decides by the node's settings.
    ///
    /// @param founders with these, names are derived from the machine, so that a new one shows no
    ///   intention of an operator
    /// @param movedFrom the name whose node is stopped permanently; empty for none
    public Verdict verdict(List<String> founders, String movedFrom) {
        if (saved.equals(name) || movedFrom.equals(saved) || movedFrom.equals(ANY)) {
            return Verdict.START;
        }
        return switch (origin) {
            case SAME -> Verdict.START;
            case OTHER -> founders.isEmpty() ? Verdict.AWAIT_PEERS : Verdict.REFUSE;
            case UNKNOWN -> founders.contains(saved) ? Verdict.REFUSE : Verdict.START;
        };
    }

    /// The cause and the remedies of a verdict other than [Verdict#START].
    public String sentence() {
        return "the directory of %s was written by the node %s, and may be a copy. For a new node, use an empty directory. If the node has moved and its old directory will never start again, set links.moved-from = \"%s\""
                .formatted(name, saved, saved);
    }
}
