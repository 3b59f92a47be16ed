package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import org.jspecify.annotations.Nullable;

/// Asks a service what has changed; answered by a [ChangeReport].
///
/// @param key null for all keys of the group
/// @param after the last index that the client has seen
public record ChangesQuery(String service, @Nullable String key, long after) {
    static final int FORMAT = 2;

    /// Encodes the query.
    public Bytes encode() {
        BytesWriter out = new BytesWriter().u8(FORMAT).text(service).i64(after);
        if (key != null) {
            out.text(key);
        }
        return out.finish();
    }

    /// Whether these bytes are such a query and not a [ServiceRequest].
    static boolean isOne(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == FORMAT;
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws MalformedBytes if it is not such a query
    static ChangesQuery decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        if (in.u8() != FORMAT) {
            throw new MalformedBytes("not a query for changes");
        }
        String service = in.text();
        long after = in.i64();
        String key = in.hasMore() ? in.text() : null;
        in.end();
        return new ChangesQuery(service, key, after);
    }
}
