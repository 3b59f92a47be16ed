package dev.quorate.internal.backup;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;
import java.util.Iterator;

/// Carries the pieces of any machine, which may have any size, as rows like those of the store: so
/// the same replies and files hold them.
///
/// A row has a part of a piece as its value, the hash of that part as its key, and a flag that
/// marks the last part.
public final class PieceRows {
    private static final int LAST = 1;
    private static final int CONTINUED = 2;

    private PieceRows() {}

    /// The row with the next part of a piece.
    static Bytes next(ByteBuffer piece, int bytesMax) {
        Bytes part = Bytes.read(piece, Math.min(piece.remaining(), bytesMax));
        return new BytesWriter()
                .i32(Long.BYTES)
                .i64(Hash64.of(part))
                .u8(piece.hasRemaining() ? CONTINUED : LAST)
                .bytes(part)
                .finish();
    }

    /// The pieces in pages of rows. Reading throws [MalformedBytes] if the last one is incomplete.
    public static Iterator<Bytes> pieces(Iterator<Bytes> pages) {
        return new Iterator<>() {
            private BytesReader page = new BytesReader(Bytes.EMPTY);

            @Override
            public boolean hasNext() {
                while (!page.hasMore() && pages.hasNext()) {
                    page = new BytesReader(pages.next());
                }
                return page.hasMore();
            }

            @Override
            public Bytes next() {
                BytesWriter piece = new BytesWriter();
                while (hasNext()) {
                    page.bytes();
                    int flag = page.u8();
                    Bytes part = page.bytes();
                    piece.raw(part.toByteArray(), part.length());
                    if (flag == LAST) {
                        return piece.finish();
                    }
                }
                throw new MalformedBytes("a backup ends within a piece");
            }
        };
    }
}
