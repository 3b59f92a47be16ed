package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.request.ScanOptions;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;

/// One execution of a command that the group parses itself.
///
/// @param words the arguments that were not read yet
/// @param now log time, in microseconds
/// @param seed for random elements; for streams also the time to which ages are measured
/// @param number distinguishes the queries that have the same seed
public record Invocation(
        Keyspace keys,
        HashPages pages,
        DataCall request,
        Words words,
        long now,
        long seed,
        long number) {
    /// Longest value that the command may write, in bytes.
    int valueBytesMax() {
        return request.valueBytesMax();
    }

    /// Executes one step of `SSCAN` or `ZSCAN`.
    Reply scan(byte kind) throws RefusedException {
        Bytes key = words.next();
        long mark = Decimal.parse(words.next()).orElse(-1);
        if (mark < 0) {
            throw RefusedException.because("ERR invalid cursor");
        }
        ScanOptions options = ScanOptions.parse(words.rest(), true);
        return pages.page(
                new KvQuery.HashPage(
                        key, mark, options.count(), options.pattern(), kind == Cell.SET),
                kind,
                now);
    }
}
