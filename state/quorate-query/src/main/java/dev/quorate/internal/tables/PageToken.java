package dev.quorate.internal.tables;

import dev.quorate.internal.types.Hash64;
import dev.quorate.tables.InvalidInput;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.Base64;
import java.util.function.Function;

/// The text with which a client continues a query; `docs/formats/query.md` has the format.
public final class PageToken {
    /// Most rows of a page. One further row shows whether another page follows.
    private static final int PAGE_ROWS_MAX = 5_000;

    private static final int FORMAT = 1;

    private PageToken() {}

    /// Checks the size of a page, which often comes from a client.
    public static void requireSize(int rows) {
        InvalidInput.requireRange(InvalidInput.PAGE_SIZE, rows, 1, PAGE_ROWS_MAX);
    }

    /// The token for a position.
    ///
    /// @param query all that decides about the rows and their order
    public static String encode(Bytes query, Bytes position) {
        long hash = Hash64.of(query);
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(
                        new BytesWriter()
                                .u8(FORMAT)
                                .i64(hash)
                                .bytes(position)
                                .i32((int) Hash64.of(hash, position))
                                .finish()
                                .toByteArray());
    }

    /// Reads the position in a token. A client can forge one, so the reader trusts nothing.
    ///
    /// @throws InvalidInput if the token is damaged, or of another query
    public static <T> T decode(Bytes query, String token, Function<BytesReader, T> reader) {
        try {
            BytesReader in = new BytesReader(Bytes.wrap(Base64.getUrlDecoder().decode(token)));
            int format = in.u8();
            long hash = in.i64();
            Bytes position = in.bytes();
            if (format != FORMAT || in.i32() != (int) Hash64.of(hash, position)) {
                throw new MalformedBytes("a wrong checksum");
            }
            in.end();
            if (hash == Hash64.of(query)) {
                return reader.apply(new BytesReader(position));
            }
        } catch (IllegalArgumentException _) {
            throw refused("it is damaged");
        }
        throw refused("it belongs to a query with another table, filter, order or text");
    }

    private static InvalidInput refused(String cause) {
        return new InvalidInput(
                InvalidInput.Problem.INVALID_TOKEN,
                "page token",
                cause + "; begin again with the first page");
    }
}
