package dev.quorate.internal.kv.type;

/// How sets or sorted sets are combined.
enum SetOperation {
    UNION,
    INTERSECTION,
    DIFFERENCE
}
