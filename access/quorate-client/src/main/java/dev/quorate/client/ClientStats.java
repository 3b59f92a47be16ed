package dev.quorate.client;

/// What a client has done since its start. Calls include the renewals of its session, and the long
/// polls of watches and locks.
///
/// @param replied calls with a result, also a refusal
/// @param rejected calls that were not applied
/// @param unknown calls whose outcome is unknown
/// @param lostClaims locks, candidacies and announcements that ended with their session
/// @param connections that are open now
public record ClientStats(
        long replied,
        long rejected,
        long unknown,
        long retries,
        long lostClaims,
        int connections) {}
