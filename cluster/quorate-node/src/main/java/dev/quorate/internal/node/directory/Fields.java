package dev.quorate.internal.node.directory;

import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// Encodes fields common to the files of a node's directory; lengths are checked against the
/// file's.
final class Fields {
    private Fields() {}

    static void write(Bytes bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length());
        out.write(bytes.toByteArray());
    }

    static Bytes read(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IOException(length + " bytes exceed the rest of the file");
        }
        return Bytes.wrap(in.readNBytes(length));
    }

    static void write(ClusterId cluster, DataOutputStream out) throws IOException {
        out.writeLong(cluster.high());
        out.writeLong(cluster.low());
    }

    static ClusterId readCluster(DataInputStream in) throws IOException {
        return new ClusterId(in.readLong(), in.readLong());
    }

    static void end(DataInputStream in) throws IOException {
        if (in.available() > 0) {
            throw new IOException(in.available() + " unexpected bytes at the end");
        }
    }
}
