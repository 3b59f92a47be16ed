package dev.quorate.internal.kv.request;

import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.types.Bytes;
import java.util.List;

/// Options of `SCAN` and `HSCAN`.
///
/// @param pattern empty for everything
/// @param type name of a type; empty for all
/// @param count number of keys or fields to visit
/// @param namesOnly whether to leave out the values of fields
public record ScanOptions(Bytes pattern, Bytes type, int count, boolean namesOnly) {
    /// A step costs a request to another node, so it visits more than the 10 that clients ask for
    /// by default.
    private static final int COUNT_MIN = 100;

    private static final int COUNT_MAX = 10_000;

    /// Parses `[MATCH pattern] [COUNT count]`, and `[NOVALUES]` for a hash or else `[TYPE type]`.
    public static ScanOptions parse(List<Bytes> options, boolean ofHash) throws RefusedException {
        Bytes pattern = Bytes.EMPTY;
        Bytes type = Bytes.EMPTY;
        long count = COUNT_MIN;
        boolean namesOnly = false;
        for (int i = 0; i < options.size(); i++) {
            String option = CommandSpec.lower(options.get(i));
            if (ofHash && option.equals("novalues")) {
                namesOnly = true;
                continue;
            }
            if (++i == options.size()) {
                throw RefusedException.syntax();
            }
            Bytes value = options.get(i);
            if (option.equals("match")) {
                pattern = pattern(value);
            } else if (option.equals("count")) {
                count = Decimal.parse(value).orElseThrow(RefusedException::notAnInteger);
            } else if (option.equals("type") && !ofHash) {
                type = Bytes.utf8(CommandSpec.lower(value));
            } else {
                throw RefusedException.syntax();
            }
            if (count < 1) {
                throw RefusedException.syntax();
            }
        }
        return new ScanOptions(pattern, type, Math.clamp(count, COUNT_MIN, COUNT_MAX), namesOnly);
    }

    /// Checks a pattern. One that matches everything becomes empty, so that it need not be
    /// compared.
    public static Bytes pattern(Bytes text) throws RefusedException {
        if (text.length() > Glob.BYTES_MAX) {
            throw RefusedException.limit("ERR pattern exceeds " + Glob.BYTES_MAX + " bytes");
        }
        return text.equals(Bytes.utf8("*")) ? Bytes.EMPTY : text;
    }
}
