package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// The reply to a [WatchRequest]. The key had no other changes between the requested position and
/// those of the report.
///
/// @param epoch whose log the indexes of the report belong to
public record WatchReply(long epoch, ChangeReport report) {
    /// Encodes the reply.
    public Bytes encode() {
        return new BytesWriter().i64(epoch).bytes(report.encode()).finish();
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws dev.quorate.types.MalformedBytes if it is not such a reply
    public static WatchReply decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        WatchReply reply = new WatchReply(in.i64(), ChangeReport.decode(in.bytes()));
        in.end();
        return reply;
    }
}
