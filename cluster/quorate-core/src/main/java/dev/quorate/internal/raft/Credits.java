package dev.quorate.internal.raft;

/// Limits the work queued on the lanes (rule R10): the number of effects that may still be emitted
/// before one is completed. Shared by all replicas of a node.
public final class Credits {
    private int journal;
    private int apply;

    /// @param journal [RaftEffect.Persist]s that may be emitted
    /// @param apply [RaftEffect.Apply]s that may be emitted
    public Credits(int journal, int apply) {
        this.journal = journal;
        this.apply = apply;
    }

    /// Takes a credit for the journal's lane, if there is one.
    public boolean takeJournal() {
        if (journal == 0) {
            return false;
        }
        journal--;
        return true;
    }

    /// Whether there is a credit for the apply lanes.
    public boolean hasApply() {
        return apply > 0;
    }

    /// Takes a credit for the apply lanes, if there is one.
    public boolean takeApply() {
        if (apply == 0) {
            return false;
        }
        apply--;
        return true;
    }

    /// Returns a credit, because the journal's lane has completed an effect.
    public void returnJournal() {
        journal++;
    }

    /// Returns a credit, because an apply lane has completed an effect.
    public void returnApply() {
        apply++;
    }
}
