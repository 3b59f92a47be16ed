package dev.quorate.internal.listener.client;

/// Counters of a Redis listener since its start.
///
/// @param connections clients connected now
/// @param connectionsAccepted clients accepted
/// @param connectionsRefused clients refused because there were too many
/// @param commands requests read, valid or not
/// @param writes requests replicated through a log
/// @param reads requests answered from a state machine
/// @param errors requests answered with an error other than `MOVED`
/// @param moved requests answered with `MOVED`
/// @param unknown writes answered with `UNKNOWN`: their outcome could not be determined
/// @param heldBytes memory reserved now for requests and answers of clients
public record KvCounters(
        long connections,
        long connectionsAccepted,
        long connectionsRefused,
        long commands,
        long writes,
        long reads,
        long errors,
        long moved,
        long unknown,
        long bytesIn,
        long bytesOut,
        long heldBytes) {}
