package dev.quorate.peers;

import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What each client of a system does.
enum PeerLoad {
    WRITE(0),
    /// Writes, beside one snapshot of all groups per second.
    SNAPSHOTS(0),
    UNIFORM(Bank.ACCOUNTS),
    OF_100(100),
    HOT(2);

    /// Number of the accounts between which it transfers.
    private final int accounts;

    PeerLoad(int accounts) {
        this.accounts = accounts;
    }

    static PeerLoad named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /// Starts one request; see [PeerSystem#write].
    void start(PeerSystem system, int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        if (this == SNAPSHOTS && system instanceof ServiceBank bank && bank.isSnapshotDue()) {
            Bank.async(bank::snapshot, done);
        } else if (accounts == 0) {
            system.write(group, payload, done);
        } else {
            int from = ThreadLocalRandom.current().nextInt(accounts);
            int to = (from + ThreadLocalRandom.current().nextInt(1, accounts)) % accounts;
            Bank.async(() -> ((Bank) system).transfer(from, to), done);
        }
    }
}
