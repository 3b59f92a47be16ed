package dev.quorate.query;

import dev.quorate.internal.types.Unicode;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Binary formats for simple requests and results. `Json.codec` encodes records.
public final class Formats {
    /// Bytes as they are.
    public static final Codec<Bytes> BYTES = of(BytesWriter::bytes, BytesReader::bytes);

    /// Lists of bytes.
    public static final Codec<List<Bytes>> LIST = of(BytesWriter::list, BytesReader::list);

    /// Text in UTF-8.
    public static final Codec<String> TEXT =
            of((out, text) -> out.text(Unicode.require(text, "a text")), BytesReader::text);

    /// 64-bit numbers.
    public static final Codec<Long> LONG = of(BytesWriter::i64, BytesReader::i64);

    private Formats() {}

    /// Appends the number of items, and each of them.
    public static <T> BytesWriter writeAll(BytesWriter out, List<T> items, Consumer<T> writer) {
        out.i32(items.size());
        items.forEach(writer);
        return out;
    }

    /// Reads what [#writeAll] wrote.
    public static <T> List<T> readAll(BytesReader in, Function<BytesReader, T> reader) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            items.add(reader.apply(in));
        }
        return items;
    }

    /// A format from its writer and its reader.
    public static <T> Codec<T> of(
            BiConsumer<BytesWriter, T> writer, Function<BytesReader, T> reader) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                BytesWriter out = new BytesWriter();
                writer.accept(out, value);
                return out.finish();
            }

            @Override
            public T decode(Bytes encoded) {
                BytesReader in = new BytesReader(encoded);
                T value = reader.apply(in);
                in.end();
                return value;
            }
        };
    }
}
