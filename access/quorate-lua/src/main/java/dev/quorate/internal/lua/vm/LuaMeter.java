package dev.quorate.internal.lua.vm;

import dev.quorate.internal.lua.syntax.LuaSyntaxError;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Counts the steps and the memory of one run. The counts depend on the script and its inputs only.
///
/// It also tracks whether the run may differ from one of the WebAssembly engine, which has executed
/// the log entries of cluster versions up to 3 (ADR 25).
public final class LuaMeter {
    /// Most memory that a script can refer to at a time, in bytes.
    public static final long MEMORY_BYTES_MAX = 64L << 20;

    static final int OBJECT_BYTES = 96;
    static final int STRING_BYTES = 40;

    /// A reference, and the number that it may refer to.
    static final int SLOT_BYTES = 24;

    private static final int COPIED_BYTES_PER_STEP = 64;
    private static final int SCANNED_BYTES_PER_STEP = 8;

    private final long steps;
    private final LongSupplier reachableBytes;
    private long left;
    private long usedBytes;
    private long allocatedBytes;
    private long formerSteps = 4_000;

    /// Lower numbers belong to the libraries and the machine.
    private int serial = 1_000;

    private @Nullable String doubt;

    /// [#allocatedBytes] at the start of the library function that is running, or -1. What it has
    /// allocated since is not reachable from the script yet.
    long builtinStart;

    LuaMeter(long steps, LongSupplier reachableBytes) {
        this.steps = steps;
        this.left = steps;
        this.reachableBytes = reachableBytes;
    }

    /// A meter without a limit of steps, for building libraries.
    public static LuaMeter unlimited() {
        LuaMeter meter = new LuaMeter(Long.MAX_VALUE, () -> 0);
        meter.serial = 0;
        return meter;
    }

    /// Counts steps, each about as long as an instruction.
    ///
    /// @throws StepsExhausted if there are not as many left
    public void step(long count) {
        left -= count;
        if (left < 0) {
            throw new StepsExhausted();
        }
    }

    public long stepsLeft() {
        return Math.max(0, left);
    }

    /// Counts bytes that are copied or compared as a block.
    public void copy(long bytes) {
        formerSteps += 2 * bytes;
        step(bytes / COPIED_BYTES_PER_STEP);
    }

    /// Counts bytes that are handled one by one.
    public void scan(long bytes) {
        formerSteps += 10 * bytes;
        step(bytes / SCANNED_BYTES_PER_STEP);
    }

    /// Counts a string before it is created.
    public void newString(long length) {
        allocate(STRING_BYTES + length);
        step(3);
        copy(length);
    }

    /// Counts bytes that are copied for a call out of the script, and dropped after it.
    public void pass(long bytes) {
        if (bytes > MEMORY_BYTES_MAX) {
            doubt("its use of memory");
            throw new LuaError(LuaError.NO_MEMORY);
        }
        step(bytes / COPIED_BYTES_PER_STEP);
    }

    /// Counts a string that was created from one that is at least as long.
    public String counted(String text) {
        newString(text.length());
        return text;
    }

    /// Counts an object before it is created, and returns its serial number.
    public int newObject(int slots) {
        allocate(OBJECT_BYTES);
        step(4);
        newSlots(slots);
        return ++serial;
    }

    /// Counts the compilation of a chunk, whether or not its code is cached.
    public void compile(int sourceLength) {
        allocate(16L * sourceLength);
        scan(2L * sourceLength);
    }

    /// Notes a chunk that was refused at a limit which the WebAssembly engine had elsewhere.
    public void refusedChunk(LuaSyntaxError error) {
        if (error.isLimit()) {
            doubt("a limit of the compiler");
        }
    }

    void newSlots(long count) {
        allocate(count * SLOT_BYTES);
        step(count / 4);
    }

    /// Counts memory. At the limit, what the script no longer refers to is subtracted.
    void allocate(long bytes) {
        if (usedBytes + bytes > MEMORY_BYTES_MAX) {
            doubt("its use of memory");
            usedBytes = reachableBytes.getAsLong() + Math.max(0, unfinishedBytes());
            if (usedBytes + bytes > MEMORY_BYTES_MAX) {
                throw new LuaError(LuaError.NO_MEMORY);
            }
        }
        usedBytes += bytes;
        allocatedBytes += bytes;
    }

    /// Counts all further allocations as used, for values that are built outside of the script.
    public void beginResult() {
        builtinStart = allocatedBytes;
    }

    /// What the running library function has allocated; -1 if none is running.
    long unfinishedBytes() {
        return builtinStart < 0 ? -1 : allocatedBytes - builtinStart;
    }

    /// Continues with a result of [#unfinishedBytes], after a nested call.
    void continueBuiltin(long unfinishedBytes) {
        builtinStart = unfinishedBytes < 0 ? -1 : allocatedBytes - unfinishedBytes;
    }

    /// Memory in use, including garbage that was not subtracted yet.
    public long usedBytes() {
        return usedBytes;
    }

    long allocatedBytes() {
        return allocatedBytes;
    }

    /// Records that the run depends on something that the WebAssembly engine may have had
    /// otherwise.
    public void doubt(String cause) {
        if (doubt == null) {
            doubt = cause;
        }
    }

    /// The first cause given to [#doubt(String)]; null if there was none.
    public @Nullable String doubt() {
        return doubt;
    }

    /// Counts work that only the WebAssembly engine had.
    public void formerSteps(long count) {
        formerSteps += Math.min(count, Integer.MAX_VALUE);
    }

    /// An upper estimate of the steps that the WebAssembly engine has counted for the same work.
    public long formerStepsMax() {
        return formerSteps + 12 * (steps - left);
    }
}
