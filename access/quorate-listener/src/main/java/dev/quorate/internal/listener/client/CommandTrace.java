package dev.quorate.internal.listener.client;

import dev.quorate.node.WriteTimes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Where the time of an answered command went.
///
/// @param command name of the command in lower case
/// @param at when it was received
/// @param took until its answer was known
/// @param answered further time until the answer was sent: it waits for those of earlier commands
/// @param times of the last attempt of a write; null for other commands
/// @param group that executed it; null if it concerns several groups, or none
/// @param client address of the client
/// @param failed whether the answer is an error
public record CommandTrace(
        String command,
        Instant at,
        Duration took,
        Duration answered,
        @Nullable WriteTimes times,
        @Nullable GroupId group,
        String client,
        boolean failed) {}
