package dev.quorate.internal.listener.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Limits the memory for the queued commands and watched keys of all connections.
///
/// A transaction grows while it holds memory, so a plain limit could deadlock. Here the largest
/// transaction does not count towards the limit: it can always continue, and however large it is,
/// it takes no room from the others. Thread-safe.
///
/// The limit is an eighth of the heap. Transactions of up to 16 KiB do not count either.
public final class TransactionMemory {
    /// Transactions up to this size are not counted, and never wait.
    static final long UNCOUNTED_BYTES = 16 << 10;

    private final long bytesMax;
    private final Set<Account> holders = new LinkedHashSet<>();
    private final Set<Account> waiting = new LinkedHashSet<>();
    private long usedBytes;

    TransactionMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Opens the account of a connection.
    ///
    /// @param granted runs on any thread when a [Account#resize] that had to wait has happened
    public Account open(Runnable granted) {
        return new Account(granted);
    }

    /// The share of one connection. Only its event loop calls the methods.
    public final class Account {
        private final Runnable granted;
        private long wantedBytes;
        private volatile long bytes;

        private Account(Runnable granted) {
            this.granted = granted;
        }

        /// Changes the share, now or later, and returns whether that has happened. A reduction
        /// never waits.
        public boolean resize(long newBytes) {
            long counted = newBytes > UNCOUNTED_BYTES ? newBytes : 0;
            if (counted != wantedBytes) {
                change(this, counted).forEach(Runnable::run);
            }
            return !isWaiting();
        }

        /// Whether the last [#resize] has not happened yet.
        public boolean isWaiting() {
            return bytes != wantedBytes;
        }

        /// Whether this is the largest transaction, and others wait.
        public boolean holdsBackOthers() {
            synchronized (TransactionMemory.this) {
                return !waiting.isEmpty() && bytes == largestBytes();
            }
        }
    }

    /// @return the callbacks of other accounts that need not wait any more
    private synchronized List<Runnable> change(Account account, long bytes) {
        boolean shrinks = bytes < account.bytes;
        account.wantedBytes = bytes;
        if (grant(account)) {
            waiting.remove(account);
        } else {
            waiting.add(account);
        }
        List<Runnable> served = new ArrayList<>(0);
        for (Iterator<Account> all = waiting.iterator(); shrinks && all.hasNext(); ) {
            Account next = all.next();
            if (grant(next)) {
                all.remove();
                served.add(next.granted);
            }
        }
        return served;
    }

    private boolean grant(Account account) {
        long total = usedBytes - account.bytes + account.wantedBytes;
        if (total > bytesMax && total - Math.max(account.wantedBytes, largestBytes()) > bytesMax) {
            return false;
        }
        usedBytes = total;
        account.bytes = account.wantedBytes;
        if (account.bytes == 0) {
            holders.remove(account);
        } else {
            holders.add(account);
        }
        return true;
    }

    private long largestBytes() {
        return holders.stream().mapToLong(holder -> holder.bytes).max().orElse(0);
    }

    synchronized long usedBytes() {
        return usedBytes;
    }
}
