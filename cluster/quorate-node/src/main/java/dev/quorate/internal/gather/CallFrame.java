package dev.quorate.internal.gather;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A message of a call between two nodes; `docs/formats/query.md` has the format. Any may be lost,
/// repeated or late.
///
/// An *execution* is the receiver's id of a call. It differs after a restart, so that the pages of
/// two executions are never mixed.
public sealed interface CallFrame {
    /// The execution in frames about a request.
    long REQUEST = 0;

    /// The caller's id of the call.
    long call();

    /// Announces a request, or the reply of an execution.
    ///
    /// @param content all of it if it is small; otherwise empty, and the receiver pulls it
    record Head(long call, long execution, int size, Bytes content) implements CallFrame {}

    /// Asks for a page of what a [Head] has announced.
    record Pull(long call, long execution, int page) implements CallFrame {}

    /// Answers a [Pull].
    record Page(long call, long execution, int page, Bytes content) implements CallFrame {}

    /// The caller still needs the call.
    record Ping(long call, boolean needsReply) implements CallFrame {}

    /// Answers a [Ping].
    ///
    /// @param execution [#REQUEST] if the receiver does not have the call
    record Pong(long call, long execution) implements CallFrame {}

    /// The caller needs nothing of the call any more.
    record End(long call) implements CallFrame {}

    /// Encodes the frame.
    default Bytes encode() {
        BytesWriter out = new BytesWriter().i64(call());
        return (switch (this) {
                    case Head head ->
                            out.u8(0).i64(head.execution()).i32(head.size()).bytes(head.content());
                    case Pull pull -> out.u8(1).i64(pull.execution()).i32(pull.page());
                    case Page page ->
                            out.u8(2).i64(page.execution()).i32(page.page()).bytes(page.content());
                    case Ping ping -> out.u8(3).u8(ping.needsReply() ? 1 : 0);
                    case Pong pong -> out.u8(4).i64(pong.execution());
                    case End _ -> out.u8(5);
                })
                .finish();
    }

    /// Decodes a frame.
    ///
    /// @throws dev.quorate.types.MalformedBytes if it is none
    static CallFrame decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        long call = in.i64();
        CallFrame frame =
                switch (in.below(6)) {
                    case 0 -> new Head(call, in.i64(), in.i32(), in.bytes());
                    case 1 -> new Pull(call, in.i64(), in.i32());
                    case 2 -> new Page(call, in.i64(), in.i32(), in.bytes());
                    case 3 -> new Ping(call, in.below(2) == 1);
                    case 4 -> new Pong(call, in.i64());
                    default -> new End(call);
                };
        in.end();
        return frame;
    }
}
