package dev.quorate.node.coordination;

/// Consecutive numbers of a sequence.
///
/// @param first the lowest
/// @param last the highest, inclusive
public record NumberRange(long first, long last) {
    /// How many there are.
    public long count() {
        return last - first + 1;
    }
}
