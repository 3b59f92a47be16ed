package dev.quorate.internal.service;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// One service in the saved state of a group (`docs/formats/service.md`).
///
/// @param content the application's state
/// @param rest its changes, version and parked keys
record SavedService(Spool content, Bytes rest) {
    /// In place of a length of 2 GiB or more, which follows with 8 bytes.
    private static final int LONG_LENGTH = -1;

    void writeTo(SnapshotWriter out) {
        Bytes inner = encodeLength(content.length());
        StateStreams.write(encodeLength(inner.length() + content.length() + rest.length()), out);
        StateStreams.write(inner, out);
        StateStreams.copy(content.reader(), content.length(), out);
        StateStreams.write(rest, out);
    }

    /// @param content empty; closed after a failure
    static SavedService read(SnapshotReader in, Spool content) {
        try {
            long all = readLength(in);
            long length = readLength(in);
            StateStreams.copy(in, length, content);
            return new SavedService(
                    content, StateStreams.read(in, all - length - encodeLength(length).length()));
        } catch (RuntimeException failure) {
            content.close();
            throw failure;
        }
    }

    private static Bytes encodeLength(long length) {
        BytesWriter out = new BytesWriter();
        return (length > Integer.MAX_VALUE
                        ? out.i32(LONG_LENGTH).i64(length)
                        : out.i32((int) length))
                .finish();
    }

    static long readLength(SnapshotReader in) {
        int length = new BytesReader(StateStreams.read(in, Integer.BYTES)).i32();
        return length == LONG_LENGTH
                ? new BytesReader(StateStreams.read(in, Long.BYTES)).i64()
                : length;
    }
}
