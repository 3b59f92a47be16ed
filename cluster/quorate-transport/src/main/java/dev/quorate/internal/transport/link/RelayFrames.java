package dev.quorate.internal.transport.link;

import dev.quorate.internal.relay.RouteProbe;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Frames of the transport itself for relays.
///
/// ```text
/// envelope = u32 26 | u8 0xF2 | u8 lane | u64 origin | u64 target | u64 bootEpoch
/// probe    = u32 length | u8 0xF3 | u8 isAnswer | u64 origin | u64 target | u64 bootEpoch
///          | u64 generation | u64 sentNanos | u64 relayLosses | hello
/// ```
///
/// An envelope addresses the next frame of its stream. It is a frame of its own, so that frames of
/// the maximum size can be relayed.
final class RelayFrames {
    private static final byte ENVELOPE = (byte) 0xF2;
    private static final byte PROBE = (byte) 0xF3;
    private static final int ENVELOPE_BYTES = 2 + 3 * Long.BYTES;
    private static final int PROBE_BYTES = 2 + 6 * Long.BYTES;

    private RelayFrames() {}

    /// The address of a relayed frame.
    ///
    /// @param bootEpoch of the origin
    record RelayEnvelope(int lane, NodeId origin, NodeId target, long bootEpoch) {
        /// Puts this envelope before each of `count` whole frames.
        ByteBuffer around(ByteBuffer frames, int count) {
            ByteBuffer in = littleEndian(frames);
            ByteBuffer out = allocate(in.remaining() + count * (Integer.BYTES + ENVELOPE_BYTES));
            while (in.hasRemaining()) {
                int bytes = Integer.BYTES + in.getInt(in.position());
                out.putInt(ENVELOPE_BYTES).put(ENVELOPE).put((byte) lane);
                out.putLong(origin.value()).putLong(target.value()).putLong(bootEpoch);
                out.put(in.slice(in.position(), bytes));
                in.position(in.position() + bytes);
            }
            return out.flip();
        }
    }

    /// Joins each envelope of one stream with the frame after it, for [#open].
    static final class EnvelopeJoiner implements FrameSplitter.Sink {
        private final FrameSplitter.Sink next;
        private @Nullable ByteBuffer envelope;

        EnvelopeJoiner(FrameSplitter.Sink next) {
            this.next = next;
        }

        @Override
        public void frame(ByteBuffer content) throws Refused {
            ByteBuffer held = envelope;
            if (held != null) {
                envelope = null;
                ByteBuffer both = allocate(ENVELOPE_BYTES + Integer.BYTES + content.remaining());
                next.frame(both.put(held).putInt(content.remaining()).put(content).flip());
            } else if (!isRelayed(content)) {
                next.frame(content);
            } else if (content.remaining() == ENVELOPE_BYTES) {
                envelope = allocate(ENVELOPE_BYTES).put(content).flip();
            } else {
                throw invalid("envelope");
            }
        }
    }

    static boolean isRelayed(ByteBuffer content) {
        return content.hasRemaining() && content.get(content.position()) == ENVELOPE;
    }

    static boolean isProbe(ByteBuffer content) {
        return content.hasRemaining() && content.get(content.position()) == PROBE;
    }

    /// Reads the envelope from what an [EnvelopeJoiner] has joined. The frame remains in the
    /// buffer, with its length.
    static RelayEnvelope open(ByteBuffer joined) throws Refused {
        try {
            joined.get();
            int lane = joined.get();
            RelayEnvelope envelope =
                    new RelayEnvelope(
                            lane,
                            new NodeId(joined.getLong()),
                            new NodeId(joined.getLong()),
                            joined.getLong());
            if (lane < 0 || lane >= Links.LANES || joined.remaining() <= Integer.BYTES) {
                throw invalid("envelope");
            }
            return envelope;
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw invalid("envelope");
        }
    }

    /// Encodes a probe, including its length.
    static ByteBuffer of(RouteProbe probe) {
        int bytes = PROBE_BYTES + probe.hello().length();
        ByteBuffer out = allocate(Integer.BYTES + bytes).putInt(bytes);
        out.put(PROBE).put((byte) (probe.isAnswer() ? 1 : 0));
        out.putLong(probe.origin().value()).putLong(probe.target().value());
        out.putLong(probe.bootEpoch()).putLong(probe.generation());
        out.putLong(probe.sentNanos()).putLong(probe.relayLosses());
        return out.put(probe.hello().asBuffer()).flip();
    }

    /// Decodes the content of a probe's frame.
    static RouteProbe probe(ByteBuffer content) throws Refused {
        ByteBuffer in = littleEndian(content);
        if (in.remaining() > PROBE_BYTES + JournalFrame.BYTES + Hello.BYTES_MAX) {
            throw invalid("probe");
        }
        try {
            in.get();
            return new RouteProbe(
                    in.get() != 0,
                    new NodeId(in.getLong()),
                    new NodeId(in.getLong()),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    Bytes.read(in, in.remaining()));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw invalid("probe");
        }
    }

    private static Refused invalid(String what) {
        return new Refused(RefusalCode.PROTOCOL_ERROR, "invalid " + what + " of a relay");
    }

    private static ByteBuffer littleEndian(ByteBuffer bytes) {
        return bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
