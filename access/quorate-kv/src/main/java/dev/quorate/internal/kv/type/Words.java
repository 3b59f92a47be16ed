package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.types.Bytes;
import java.util.List;

/// Reads the arguments of a command in their order. Every method throws [RefusedWrite] if the
/// argument is missing or invalid.
public final class Words {
    private static final String NO_INTEGER = "ERR value is not an integer or out of range";
    private static final int SHOWN_BYTES_MAX = 256;

    private final List<Bytes> all;
    private int at = 1;

    public Words(List<Bytes> all) {
        this.all = all;
    }

    /// The word after a valid number at `position` and that many keys.
    static Bytes afterCounted(List<Bytes> request, int position) {
        return request.get(position + 1 + (int) Decimal.parse(request.get(position)).orElseThrow());
    }

    boolean hasMore() {
        return at < all.size();
    }

    Bytes next() {
        if (!hasMore()) {
            throw syntax();
        }
        return all.get(at++);
    }

    /// Whether the next word begins with a digit.
    boolean startsWithDigit() {
        return hasMore() && !all.get(at).isEmpty() && Character.isDigit(all.get(at).at(0));
    }

    /// An option in lower case.
    String option() {
        return CommandSpec.lower(next());
    }

    /// Whether the next word is this option, which is then read.
    boolean has(String option) {
        boolean found = hasMore() && CommandSpec.lower(all.get(at)).equals(option);
        at += found ? 1 : 0;
        return found;
    }

    long integer() {
        return Decimal.parse(next()).orElseThrow(() -> new RefusedWrite(NO_INTEGER));
    }

    /// A number that is not negative.
    long count() {
        return atLeast(0, "ERR value is out of range, must be positive");
    }

    /// @param error for a smaller number, or for a word that is no number
    long atLeast(long least, String error) {
        long number = Decimal.parse(next()).orElse(Long.MIN_VALUE);
        if (number < least) {
            throw new RefusedWrite(error);
        }
        return number;
    }

    /// Like [#atLeast], with the usual error for a word that is no number.
    long integerFrom(long least, String error) {
        long number =
                Decimal.parse(next())
                        .orElseThrow(() -> new RefusedWrite(NO_INTEGER).formerly(error));
        if (number < least) {
            throw new RefusedWrite(error);
        }
        return number;
    }

    /// @param error for a word that is no number
    long integerOr(String error) {
        return Decimal.parse(next())
                .orElseThrow(() -> new RefusedWrite(error).formerly(NO_INTEGER));
    }

    /// The start of a word, for the text of an error.
    static String shown(Bytes word) {
        return Bytes.read(word.asBuffer(), Math.min(word.length(), SHOWN_BYTES_MAX))
                .toUtf8()
                .replace('\r', ' ')
                .replace('\n', ' ');
    }

    /// `[COUNT count]` at the end; 1 if it is missing.
    long lastCount() {
        long count = has("count") ? atLeast(1, "ERR count should be greater than 0") : 1;
        end();
        return count;
    }

    /// A score or weight. Digits that a double would turn into infinity or zero are refused.
    static double score(Bytes word, String error, Semantics semantics) {
        double score = real(word, error);
        if ((score == 0 || Double.isInfinite(score))
                && semantics.checksEdgeArguments()
                && word.toUtf8().matches("[-+0.]*+[1-9].*")) {
            throw new RefusedWrite(error);
        }
        return score;
    }

    static double real(Bytes word, String error) {
        String text = CommandSpec.lower(word);
        switch (text) {
            case "inf", "+inf", "infinity", "+infinity" -> {
                return Double.POSITIVE_INFINITY;
            }
            case "-inf", "-infinity" -> {
                return Double.NEGATIVE_INFINITY;
            }
            default -> {
                // Java also accepts spaces, letters after the number and names
                if (text.isEmpty()
                        || !text.chars().allMatch(c -> "+-.e0123456789".indexOf(c) >= 0)) {
                    throw new RefusedWrite(error);
                }
                try {
                    return Double.parseDouble(text) + 0.0;
                } catch (NumberFormatException e) {
                    throw new RefusedWrite(error);
                }
            }
        }
    }

    /// Words after their number.
    List<Bytes> counted() {
        long count = Decimal.parse(next()).orElse(0);
        if (count <= 0) {
            throw new RefusedWrite("ERR numkeys should be greater than 0");
        }
        if (count > all.size() - at) {
            throw syntax();
        }
        at += (int) count;
        return all.subList(at - (int) count, at);
    }

    List<Bytes> rest() {
        List<Bytes> rest = all.subList(at, all.size());
        at = all.size();
        return rest;
    }

    /// Checks that all words were read.
    void end() {
        if (hasMore()) {
            throw syntax();
        }
    }

    static RefusedWrite syntax() {
        return new RefusedWrite("ERR syntax error");
    }
}
