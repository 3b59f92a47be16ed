package dev.quorate.kv.command;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.List;

/// A command as the client has sent it, which the group parses itself.
///
/// @param slot of all its keys
/// @param words its name, in lower case, and its arguments
/// @param valueBytesMax longest value that it may write, in bytes
public record DataCall(int slot, List<Bytes> words, int valueBytesMax) {
    public DataCall {
        words = List.copyOf(words);
        if (words.size() < 2) {
            throw new IllegalArgumentException("a command without a key");
        }
    }

    public void write(BytesWriter out) {
        out.i32(slot).list(words).i32(valueBytesMax);
    }

    public static DataCall read(BytesReader in) {
        int slot = in.i32();
        List<Bytes> words = in.list();
        if (words.size() < 2) {
            throw new MalformedBytes("a command without a key");
        }
        return new DataCall(slot, words, in.i32());
    }
}
