package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Arguments of `XREAD` and `XREADGROUP`.
///
/// @param name of the command
/// @param group null for `XREAD`
/// @param consumer null for `XREAD`
/// @param count most entries of each stream; 0 for no limit
/// @param blockMillis longest time to wait for an entry; 0 for no limit, [#NO_WAIT] for none
/// @param isNotPending whether the entries need not be acknowledged
/// @param ids after which entries are wanted, one for each key
public record StreamReading(
        Bytes name,
        @Nullable Bytes group,
        @Nullable Bytes consumer,
        long count,
        long blockMillis,
        boolean isNotPending,
        List<Bytes> keys,
        List<Bytes> ids) {
    /// The command does not wait.
    public static final long NO_WAIT = -1;

    /// Means the last entry of a stream at the time of the command.
    public static final Bytes LAST = Bytes.utf8("$");

    /// Means the entries that no consumer has received.
    public static final Bytes NEW = Bytes.utf8(">");

    private static final Bytes BLOCK = Bytes.utf8("block");

    public StreamReading {
        keys = List.copyOf(keys);
        ids = List.copyOf(ids);
    }

    /// Parses a request, its name included.
    ///
    /// @param hasGroup whether it is `XREADGROUP`
    /// @throws RefusedException if it is invalid
    public static StreamReading parse(List<Bytes> request, boolean hasGroup)
            throws RefusedException {
        Bytes group = null;
        Bytes consumer = null;
        long count = 0;
        long blockMillis = NO_WAIT;
        boolean isNotPending = false;
        int at = 1;
        while (at < request.size()) {
            String option = CommandSpec.lower(request.get(at++));
            switch (option) {
                case "count" -> count = Math.max(0, number(request, at++));
                case "block" -> {
                    blockMillis = number(request, at++);
                    if (blockMillis < 0) {
                        throw RefusedException.because("ERR timeout is negative");
                    }
                }
                case "group" -> {
                    group = word(request, at++);
                    consumer = word(request, at++);
                }
                case "noack" -> isNotPending = true;
                case "streams" -> {
                    int streams = (request.size() - at) / 2;
                    if (streams == 0 || 2 * streams != request.size() - at) {
                        throw unbalanced(hasGroup);
                    }
                    if (hasGroup != (group != null) || (isNotPending && !hasGroup)) {
                        throw misplaced(hasGroup, group == null ? "NOACK" : "GROUP");
                    }
                    int firstId = at + streams;
                    return new StreamReading(
                            request.getFirst(),
                            group,
                            consumer,
                            count,
                            blockMillis,
                            isNotPending,
                            request.subList(at, firstId),
                            request.subList(firstId, request.size()));
                }
                default -> throw RefusedException.syntax();
            }
        }
        throw RefusedException.syntax();
    }

    private static RefusedException unbalanced(boolean hasGroup) {
        return RefusedException.because(
                        "ERR Unbalanced '%s' list of streams: for each stream key an ID or '%s' must be specified."
                                .formatted(hasGroup ? "xreadgroup" : "xread", hasGroup ? ">" : "$"))
                .formerly(
                        "ERR every stream needs an ID after which to read: put all keys after"
                                + " STREAMS, then as many IDs");
    }

    private static RefusedException misplaced(boolean hasGroup, String option) {
        return RefusedException.because(
                        hasGroup
                                ? "ERR Missing GROUP option for XREADGROUP"
                                : "ERR The "
                                        + option
                                        + " option is only supported by XREADGROUP. You called"
                                        + " XREAD instead.")
                .formerly(
                        "ERR XREADGROUP needs the option GROUP, and XREAD has neither GROUP nor"
                                + " NOACK");
    }

    private static Bytes word(List<Bytes> request, int at) throws RefusedException {
        if (at >= request.size()) {
            throw RefusedException.syntax();
        }
        return request.get(at);
    }

    private static long number(List<Bytes> request, int at) throws RefusedException {
        return Decimal.parse(word(request, at)).orElseThrow(RefusedException::notAnInteger);
    }

    /// Whether a request has the option `BLOCK`, as [#waiting] writes it.
    static boolean waits(List<Bytes> request) {
        return request.get(1).equals(BLOCK);
    }

    /// Whether the command waits for an entry.
    public boolean waits() {
        return blockMillis != NO_WAIT;
    }

    /// Whether it reads after the last entry that a stream has now.
    public boolean readsAfterLast() {
        return ids.contains(LAST);
    }

    /// The same command with other ids.
    public StreamReading after(List<Bytes> newIds) {
        return new StreamReading(
                name, group, consumer, count, blockMillis, isNotPending, keys, newIds);
    }

    /// The same command for the streams at some positions.
    public StreamReading only(List<Integer> positions) {
        return new StreamReading(
                name,
                group,
                consumer,
                count,
                blockMillis,
                isNotPending,
                positions.stream().map(keys::get).toList(),
                positions.stream().map(ids::get).toList());
    }

    /// The request without `BLOCK`.
    public List<Bytes> withoutWaiting() {
        List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(CommandSpec.lower(name))));
        if (group != null && consumer != null) {
            words.addAll(List.of(Bytes.utf8("group"), group, consumer));
        }
        if (count > 0) {
            words.addAll(List.of(Bytes.utf8("count"), Bytes.utf8(Long.toString(count))));
        }
        if (isNotPending) {
            words.add(Bytes.utf8("noack"));
        }
        words.add(Bytes.utf8("streams"));
        words.addAll(keys);
        words.addAll(ids);
        return words;
    }

    /// The request with `BLOCK`, whose query is answered when there is an entry.
    public List<Bytes> waiting() {
        List<Bytes> words = withoutWaiting();
        words.addAll(1, List.of(BLOCK, Bytes.utf8("0")));
        return words;
    }
}
