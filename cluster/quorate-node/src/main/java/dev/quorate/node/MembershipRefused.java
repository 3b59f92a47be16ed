package dev.quorate.node;

/// A change of the cluster's nodes was refused; the message is a sentence with the reason.
public final class MembershipRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param sentence the reason, for an operator
    public MembershipRefused(String sentence) {
        super(sentence);
    }
}
