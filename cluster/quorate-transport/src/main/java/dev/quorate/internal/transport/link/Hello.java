package dev.quorate.internal.transport.link;

import dev.quorate.internal.core.BootHistory;
import dev.quorate.internal.core.BootHistory.Boot;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/// The first frame of a connection in both directions: identity and protocol versions of the
/// sender.
///
/// ```text
/// u8 1 | u16 protocolMin | u16 protocolMax | u64 features | u64 u64 cluster | u64 node
/// | u64 bootEpoch | u64 nonce | u8 buildLength | build in UTF-8 | extensions
/// extension = u8 tag | u16 length | content;   tag 1 = u16 bulkPort,   tag 2 = boot …
///           | tag 3 = u16 clusterVersionMax
/// boot      = u64 bootEpoch | u64 nonce | u64 segment | u64 offset
/// ```
///
/// Little-endian; unknown extensions are skipped. A refusal is not a frame: the connection is
/// closed with a [RefusalCode] and a message.
///
/// @param features bits that this build sends, and does not read
/// @param nonce random for each start, to distinguish two processes with the same boot epoch
/// @param bulkPort port for bulk transfers, at the address of the links; 0 for none
/// @param earlier earlier boots of the sender, newest first, with the ends of their journals
/// @param clusterVersionMax newest cluster version that the sender's build supports; 0 if it does
///   not announce it
public record Hello(
        int protocolMin,
        int protocolMax,
        long features,
        ClusterId cluster,
        NodeId node,
        long bootEpoch,
        long nonce,
        String build,
        int bulkPort,
        List<Boot> earlier,
        int clusterVersionMax) {
    /// Longest accepted hello, in bytes.
    public static final int BYTES_MAX = 1024;

    /// A node of release 0.4.0 sends some frames only to peers that announce these bits.
    private static final long FEATURES = (1 << 17) - 1;

    private static final byte TYPE = 1;
    private static final int BULK_PORT = 1;
    private static final int EARLIER = 2;
    private static final int CLUSTER_VERSION = 3;
    private static final int BOOT_BYTES = 4 * Long.BYTES;
    private static final int EXTENSION_HEADER_BYTES = 1 + 2;
    private static final int FIXED_BYTES = 1 + 2 + 2 + 8 + 16 + 8 + 8 + 8 + 1;

    public Hello {
        earlier = List.copyOf(earlier);
    }

    /// Creates the hello of this node.
    public static Hello of(LinksOptions options) {
        long configured = options.lineage().nonce();
        long nonce = configured == 0 ? new SecureRandom().nextLong() : configured;
        return new Hello(
                Links.PROTOCOL,
                Links.PROTOCOL,
                FEATURES,
                options.cluster(),
                options.self(),
                options.bootEpoch(),
                nonce,
                options.build(),
                0,
                options.lineage().earlier(),
                ClusterVersion.LATEST);
    }

    /// Copy with a port for bulk transfers.
    public Hello withBulkPort(int port) {
        return new Hello(
                protocolMin,
                protocolMax,
                features,
                cluster,
                node,
                bootEpoch,
                nonce,
                build,
                port,
                earlier,
                clusterVersionMax);
    }

    /// Encodes the hello as a frame, including its length.
    public ByteBuffer frame() {
        byte[] text = build.getBytes(StandardCharsets.UTF_8);
        int earlierBytes = earlier.size() * BOOT_BYTES;
        int extensionBytes =
                (bulkPort == 0 ? 0 : EXTENSION_HEADER_BYTES + Short.BYTES)
                        + (earlierBytes == 0 ? 0 : EXTENSION_HEADER_BYTES + earlierBytes)
                        + (clusterVersionMax == 0 ? 0 : EXTENSION_HEADER_BYTES + Short.BYTES);
        int length = FIXED_BYTES + text.length + extensionBytes;
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + length).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(length).put(TYPE);
        out.putShort((short) protocolMin).putShort((short) protocolMax).putLong(features);
        out.putLong(cluster.high()).putLong(cluster.low()).putLong(node.value());
        out.putLong(bootEpoch).putLong(nonce).put((byte) text.length).put(text);
        if (bulkPort != 0) {
            out.put((byte) BULK_PORT).putShort((short) Short.BYTES).putShort((short) bulkPort);
        }
        if (earlierBytes > 0) {
            out.put((byte) EARLIER).putShort((short) earlierBytes);
            for (Boot life : earlier) {
                out.putLong(life.bootEpoch()).putLong(life.nonce());
                out.putLong(life.journal().segment()).putLong(life.journal().offset());
            }
        }
        if (clusterVersionMax != 0) {
            out.put((byte) CLUSTER_VERSION).putShort((short) Short.BYTES);
            out.putShort((short) clusterVersionMax);
        }
        return out.flip();
    }

    /// Decodes the content of a frame. Any input gives a hello or a refusal.
    public static Hello decode(ByteBuffer frame) throws Refused {
        if (frame.remaining() > BYTES_MAX) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "the hello is too long");
        }
        ByteBuffer in = frame.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        try {
            if (in.get() != TYPE) {
                throw new Refused(RefusalCode.PROTOCOL_ERROR, "the first frame is not a hello");
            }
            int min = Short.toUnsignedInt(in.getShort());
            int max = Short.toUnsignedInt(in.getShort());
            long features = in.getLong();
            ClusterId cluster = new ClusterId(in.getLong(), in.getLong());
            NodeId node = new NodeId(in.getLong());
            long bootEpoch = in.getLong();
            long nonce = in.getLong();
            byte[] build = new byte[Byte.toUnsignedInt(in.get())];
            in.get(build);
            return new Hello(
                    min,
                    max,
                    features,
                    cluster,
                    node,
                    bootEpoch,
                    nonce,
                    text(build),
                    number(extension(in, BULK_PORT)),
                    boots(extension(in, EARLIER)),
                    number(extension(in, CLUSTER_VERSION)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "the hello cannot be read");
        }
    }

    /// The number in an extension; 0 without one.
    private static int number(ByteBuffer in) {
        return in.remaining() == Short.BYTES ? Short.toUnsignedInt(in.getShort()) : 0;
    }

    private static List<Boot> boots(ByteBuffer in) {
        List<Boot> boots = new ArrayList<>();
        while (in.remaining() >= BOOT_BYTES && boots.size() < BootHistory.EARLIER_MAX) {
            boots.add(
                    new Boot(
                            in.getLong(),
                            in.getLong(),
                            new JournalPosition(in.getLong(), in.getLong())));
        }
        return boots;
    }

    /// Content of an extension; empty if it does not exist. An incomplete extension at the end is
    /// ignored.
    private static ByteBuffer extension(ByteBuffer extensions, int wanted) {
        ByteBuffer in = extensions.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        while (in.remaining() >= EXTENSION_HEADER_BYTES) {
            int tag = Byte.toUnsignedInt(in.get());
            int length = Short.toUnsignedInt(in.getShort());
            if (length > in.remaining()) {
                break;
            }
            if (tag == wanted) {
                return in.slice(in.position(), length).order(ByteOrder.LITTLE_ENDIAN);
            }
            in.position(in.position() + length);
        }
        return ByteBuffer.allocate(0);
    }

    /// Checks a peer's hello against this node's and against the peer's certificate.
    ///
    /// @param certified node named in the certificate
    void accept(Hello theirs, NodeId certified) throws Refused {
        if (theirs.protocolMax < protocolMin || theirs.protocolMin > protocolMax) {
            throw new Refused(
                    RefusalCode.PROTOCOL,
                    "it supports protocol %d to %d, this node %d to %d: upgrade one of them"
                            .formatted(
                                    theirs.protocolMin,
                                    theirs.protocolMax,
                                    protocolMin,
                                    protocolMax));
        }
        if (!theirs.cluster.equals(cluster)) {
            throw new Refused(
                    RefusalCode.CLUSTER,
                    "it belongs to cluster " + theirs.cluster + ", this node to " + cluster);
        }
        if (!theirs.node.equals(certified)) {
            throw new Refused(
                    RefusalCode.NAME,
                    "its hello names " + theirs.node + ", its certificate " + certified);
        }
    }

    private static String text(byte[] utf8) {
        return MessageText.printable(new String(utf8, StandardCharsets.UTF_8));
    }
}
