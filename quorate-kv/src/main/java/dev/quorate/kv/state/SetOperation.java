package dev.quorate.kv.state;

/// How sets or sorted sets are combined.
enum SetOperation {
    UNION,
    INTERSECTION,
    DIFFERENCE
}
