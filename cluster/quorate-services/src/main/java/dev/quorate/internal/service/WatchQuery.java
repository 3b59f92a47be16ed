package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// Asks a service for its [dev.quorate.service.ServiceEvent]s; answered by a [WatchReply].
///
/// @param key null for all keys of the group
/// @param wantsEveryWake whether to report a [dev.quorate.service.ServiceEvent.Woken] without a
///   key, which ends the wait of every such query
public record WatchQuery(
        String service, @Nullable String key, WatchRequest request, boolean wantsEveryWake) {
    private static final int FORMAT = 4;

    /// Encodes the query.
    public Bytes encode() {
        BytesWriter out =
                request.write(new BytesWriter().u8(FORMAT).text(service))
                        .u8(wantsEveryWake ? 1 : 0);
        return (key == null ? out : out.text(key)).finish();
    }

    static boolean isOne(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == FORMAT;
    }

    /// Decodes bytes for which [#isOne] is true.
    static WatchQuery decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        in.u8();
        String service = in.text();
        WatchRequest request = WatchRequest.read(in);
        boolean wantsEveryWake = in.below(2) == 1;
        String key = in.hasMore() ? in.text() : null;
        in.end();
        return new WatchQuery(service, key, request, wantsEveryWake);
    }
}
