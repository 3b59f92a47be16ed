package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.io.CRCOutputStream;
import com.moilioncircle.redis.replicator.rdb.BaseRdbEncoder;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.OutputStream;

/// Writes the numbers and strings of an RDB file, and computes its checksum.
final class RdbOutput {
    private final BaseRdbEncoder encoder = new BaseRdbEncoder();
    private final CRCOutputStream out;

    RdbOutput(OutputStream target) {
        this.out = new CRCOutputStream(target);
    }

    void code(int code) throws IOException {
        out.write(code);
    }

    void raw(byte[] bytes) throws IOException {
        out.write(bytes);
    }

    /// An unsigned number in the encoding of lengths.
    void number(long number) throws IOException {
        encoder.rdbSaveLen(number, out);
    }

    void time(long millis) throws IOException {
        encoder.rdbSaveMillisecondTime(millis, out);
    }

    void score(double score) throws IOException {
        encoder.rdbSaveBinaryDoubleValue(score, out);
    }

    void string(Bytes string) throws IOException {
        number(string.length());
        out.write(string.toByteArray());
    }

    void checksum() throws IOException {
        out.write(out.getCRC64());
        out.flush();
    }
}
