package dev.quorate.internal.node.call;

/// What the purge of a replica waits for.
public enum PurgeWait {
    LOG("its log to be applied"),
    RESULTS(
            "the results of recent writes to expire: seconds, or half an hour if they had request"
                    + " ids"),
    ELEMENTS("the removal of collections"),
    ARCHIVE("the archive to take its changes"),
    INDEXES("its indexes"),
    NOTHING("nothing");

    /// Follows "waits for".
    public final String what;

    PurgeWait(String what) {
        this.what = what;
    }
}
