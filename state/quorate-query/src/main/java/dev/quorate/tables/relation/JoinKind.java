package dev.quorate.tables.relation;

/// Which rows a join returns. Null keys match nothing. The order is part of the format.
public enum JoinKind {
    /// Each matching pair.
    INNER,
    /// Also left rows without a match, beside nulls.
    LEFT,
    /// Also right rows without a match, beside nulls.
    RIGHT,
    /// Also the rows of both sides without a match.
    FULL,
    /// Each left row that has a match, once, with its own columns.
    SEMI,
    /// Each left row that has none, like SQL's `NOT EXISTS`.
    ANTI;

    boolean returnsPairs() {
        return this != SEMI && this != ANTI;
    }

    /// Whether right rows without a match are returned: that side must not be broadcast.
    boolean preservesRight() {
        return this == RIGHT || this == FULL;
    }
}
