package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import java.util.List;

/// The size of a request, or of the commands of a transaction.
///
/// @param bytes of all arguments
/// @param arguments with the names of the commands
public record RequestSize(long bytes, long arguments) {
    /// No request.
    public static final RequestSize NONE = new RequestSize(0, 0);

    /// How often a large request or reply is in memory at the same time: received, as rows, and in
    /// a commit or a send buffer.
    private static final int COPIES = 4;

    /// Memory for the objects and rows of one argument while its request runs.
    private static final int ARGUMENT_BYTES = 512;

    /// Most memory for one request: the rest of the heap is needed meanwhile.
    private static final long MEMORY_BYTES_MAX = Runtime.getRuntime().maxMemory() * 2 / 3;

    /// Measures a request.
    public static RequestSize of(List<Bytes> request) {
        long bytes = 0;
        for (Bytes argument : request) {
            bytes += argument.length();
        }
        return new RequestSize(bytes, request.size());
    }

    /// The sum of both.
    public RequestSize plus(RequestSize other) {
        return new RequestSize(bytes + other.bytes, arguments + other.arguments);
    }

    /// Whether it exceeds the small [Limits].
    public boolean isLarge() {
        return bytes > Limits.SMALL_REQUEST_BYTES_MAX
                || arguments > Limits.SMALL_REQUEST_ARGUMENTS_MAX;
    }

    /// Estimated memory for executing it as a large request, in bytes.
    public long memoryBytes() {
        return COPIES * bytes + ARGUMENT_BYTES * arguments;
    }

    /// Refuses a request for which the heap is too small.
    public void requireMemory() throws RefusedException {
        if (memoryBytes() > MEMORY_BYTES_MAX) {
            throw RefusedException.limit(
                    "ERR the request needs about %d MiB of memory, and this node has %d for it: divide it, or raise the heap"
                            .formatted(memoryBytes() >> 20, MEMORY_BYTES_MAX >> 20));
        }
    }

    /// Refuses channels and their patterns that are too long: each message is compared with all
    /// patterns.
    public static void checkChannels(List<Bytes> names) throws RefusedException {
        for (Bytes name : names) {
            if (name.length() > Glob.BYTES_MAX) {
                throw RefusedException.limit(
                        "ERR channel or pattern exceeds " + Glob.BYTES_MAX + " bytes");
            }
        }
    }

    /// Refuses a large request.
    public void requireSmall() throws RefusedException {
        if (isLarge()) {
            throw RefusedException.limit(
                    "ERR a request with more than %d bytes or %d arguments needs a cluster with transactions"
                            .formatted(
                                    Limits.SMALL_REQUEST_BYTES_MAX,
                                    Limits.SMALL_REQUEST_ARGUMENTS_MAX));
        }
    }
}
