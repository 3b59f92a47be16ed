package dev.quorate.internal.client.core;

/// The counts of a [ClientCore]; see `ClientStats`.
public final class ClientCounters {
    public long replied;
    public long rejected;
    public long unknown;
    public long retries;
    public long lostClaims;
    public int connections;
}
