package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import java.util.HashMap;
import java.util.Map;

/// Limits the work of one log entry, so that none holds up its group for long or uses up the memory
/// of all replicas: a small entry may contain many scripts, or commands on large collections. The
/// unit of time is a step of the Lua interpreter, about 0.1 microseconds.
///
/// Every replica must count the same: only what depends on the entry and the state.
public final class Work {
    /// Steps of an entry, and of a script that only reads.
    public static final long STEPS_MAX = 10_000_000;

    /// Steps of a large request, which holds up no group while it runs: a million arguments need
    /// them.
    public static final long LARGE_STEPS_MAX = 10 * STEPS_MAX;

    /// For starting a script.
    public static final long SCRIPT = 100;

    /// For reading or writing a row by its name.
    private static final long ROW = 10;

    /// For a row that follows the one before.
    private static final long NEXT_ROW = 2;

    /// Bytes that are copied or compared in one step.
    private static final int STEP_BYTES = 64;

    /// Largest size of what an entry has written before its last command.
    public static final long KEPT_BYTES_MAX = Limits.SMALL_ANSWER_BYTES_MAX;

    /// Like [#KEPT_BYTES_MAX], for a large request: what a transaction can commit.
    public static final long LARGE_KEPT_BYTES_MAX = TransactionLimits.DEFAULT.writeBytesMax();

    private static final long BATCH_BYTES_MAX = 1 << 20;

    private boolean isLarge;
    private int replyBytesMax = Integer.MAX_VALUE;

    private long left = Long.MAX_VALUE;

    /// Sizes of the rows that the entry has written: only the last version of each is kept.
    private Map<Bytes, Integer> rows = new HashMap<>();

    /// Size of what the entry has written, which is in memory until its end.
    private long keptBytes;

    /// The size of the rows for earlier entries that were not written to the engine yet.
    private long earlierBytes;

    /// Steps that the Lua engine of cluster versions up to 3 may have counted in addition.
    private long doubtfulSteps;

    /// Begins an entry or a query.
    public void begin(long steps) {
        isLarge = false;
        replyBytesMax = Integer.MAX_VALUE;
        left = steps;
        doubtfulSteps = 0;
        earlierBytes += keptBytes;
        keptBytes = 0;
        rows = rows.isEmpty() ? rows : new HashMap<>();
    }

    /// Begins a request for which its node has reserved memory beyond the small [Limits].
    public void beginLarge() {
        begin(LARGE_STEPS_MAX);
        isLarge = true;
    }

    /// Whether the request began with [#beginLarge].
    public boolean isLarge() {
        return isLarge;
    }

    /// Sets [#replyBytesMax] until the next request begins.
    public void limitReply(int bytes) {
        replyBytesMax = bytes;
    }

    /// The reply for which the node of a request that is not large has memory.
    public int replyBytesMax() {
        return replyBytesMax;
    }

    /// Whether a limit applies; queries of clients have none.
    public boolean isLimited() {
        return left <= LARGE_STEPS_MAX;
    }

    /// Steps that are left, at least 0.
    public long left() {
        return Math.max(0, left);
    }

    public void add(long steps) {
        left -= steps;
    }

    /// Counts steps that only the former Lua engine may have taken.
    public void addDoubtful(long steps) {
        doubtfulSteps += steps;
    }

    /// Steps that were certainly left with the former Lua engine.
    public long certainlyLeft() {
        return left - doubtfulSteps;
    }

    /// Whether the former Lua engine may have left no steps.
    public boolean isInDoubt() {
        return doubtfulSteps > 0 && certainlyLeft() < 0;
    }

    /// Counts bytes that are copied or compared.
    ///
    /// @param count negative if the range is empty
    public void bytes(long count) {
        add(Math.max(0, count) / STEP_BYTES);
    }

    void row(int bytes) {
        add(ROW + bytes / STEP_BYTES);
    }

    /// Counts a row that is written or removed.
    void write(Bytes row, int valueBytes) {
        row(valueBytes);
        keep(row, valueBytes);
    }

    /// Counts only the memory of such a row.
    void keep(Bytes row, int valueBytes) {
        Integer before = rows.put(row, valueBytes);
        keptBytes += row.length() + valueBytes - (before == null ? 0 : before);
    }

    /// Counts a message to subscribers.
    void publish(int bytes) {
        row(bytes);
        keptBytes += bytes;
    }

    /// All changes were written or discarded.
    void written() {
        earlierBytes = 0;
    }

    /// Whether a batch of entries should be written before its end. The limit is low, because small
    /// entries may write much, and a node that catches up applies all its groups at once.
    public boolean isWriteDue() {
        return earlierBytes + keptBytes > BATCH_BYTES_MAX;
    }

    /// Whether the unwritten changes are larger than those of one entry may be.
    public boolean isFull() {
        return earlierBytes + keptBytes > KEPT_BYTES_MAX;
    }

    void nextRow(int bytes) {
        uncheckedNextRow(bytes);
        check();
    }

    void uncheckedNextRow(int bytes) {
        add(NEXT_ROW + bytes / STEP_BYTES);
    }

    /// Called before a command changes anything.
    ///
    /// @throws LimitExceeded if no steps are left, or too much was written
    public void check() {
        long keptBytesMax = isLarge ? LARGE_KEPT_BYTES_MAX : KEPT_BYTES_MAX;
        if (keptBytes > keptBytesMax) {
            throw new LimitExceeded(
                    "ERR a transaction or script can write at most "
                            + keptBytesMax
                            + " bytes: divide it into smaller ones");
        }
        checkRoom(0);
    }

    /// Called before work of a known size.
    ///
    /// @throws LimitExceeded if fewer steps are left
    public void checkRoom(long steps) {
        if (left < steps) {
            throw new LimitExceeded(
                    "ERR too much work for one command, script or transaction: divide it into"
                            + " smaller ones");
        }
    }
}
