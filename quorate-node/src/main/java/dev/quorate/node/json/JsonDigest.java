package dev.quorate.node.json;

import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;

/// A digest of compact JSON that ignores the order of properties and of array elements. Sets are
/// written as arrays, in an order that differs between JVMs and after a reload.
final class JsonDigest {
    private final Bytes json;
    private int at;

    private JsonDigest(Bytes json) {
        this.json = json;
    }

    static long of(Bytes json) {
        return new JsonDigest(json).members();
    }

    /// The sum of the hashes of all members up to the end of the present object or array.
    private long members() {
        long sum = 0;
        long member = 0;
        while (at < json.length()) {
            byte next = json.at(at++);
            switch (next) {
                case '{', '[' -> member = Hash64.of(Hash64.of(member, next), members());
                case '}', ']' -> {
                    return sum + member;
                }
                case ',' -> {
                    sum += member;
                    member = 0;
                }
                case '"' -> member = Hash64.of(member, string());
                case ' ', '\t', '\n', '\r' -> {} // see Ordering
                default -> member = Hash64.of(member, next);
            }
        }
        return sum + member;
    }

    private long string() {
        int start = at;
        while (at < json.length() && json.at(at) != '"') {
            at += json.at(at) == '\\' ? 2 : 1;
        }
        int end = Math.min(at++, json.length());
        return Hash64.of(Bytes.read(json.asBuffer().position(start), end - start));
    }
}
