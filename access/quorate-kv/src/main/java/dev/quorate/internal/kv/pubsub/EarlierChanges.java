package dev.quorate.internal.kv.pubsub;

import dev.quorate.service.Change;
import dev.quorate.types.GroupId;

/// Messages and events that a [LogFeed] may still deliver, although they were written before a
/// client subscribed.
@FunctionalInterface
interface EarlierChanges {
    EarlierChanges NONE = (_, _) -> false;

    boolean contains(GroupId group, Change change);

    default EarlierChanges plus(EarlierChanges other) {
        return (group, change) -> contains(group, change) || other.contains(group, change);
    }
}
