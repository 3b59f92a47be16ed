package dev.quorate.internal.session;

import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;

/// A client needs no result of a series of writes up to a number, and sends none of them again
/// (rule C7). It may be applied repeatedly, however late.
///
/// @param seriesHigh with `seriesLow`, the client's id in the keys of these writes
public record Acknowledgement(long seriesHigh, long seriesLow, long upTo) {
    /// Of no series. It is applied like a tick, which removes the results that have expired; from
    /// cluster version 8 on.
    public static final Acknowledgement TICK = new Acknowledgement(0, 0, 1);

    public Acknowledgement {
        if (upTo < 1 || upTo > SessionKey.NUMBER_MAX) {
            throw new MalformedBytes("not the number of a write: " + upTo);
        }
    }

    /// Encodes it as a session entry.
    public Bytes encode() {
        return new BytesWriter()
                .u8(Prefixes.OfEntry.ACKNOWLEDGEMENT.code())
                .i64(seriesHigh)
                .i64(seriesLow)
                .i64(upTo)
                .finish();
    }

    static Acknowledgement decode(Bytes payload) {
        BytesReader in = new BytesReader(payload);
        in.u8();
        Acknowledgement decoded = new Acknowledgement(in.i64(), in.i64(), in.i64());
        in.end();
        return decoded;
    }
}
