package dev.quorate.tables.store;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;

/// What a commit of a group's index has beside the rows: the applied index, the rules of tables,
/// and the services. In format 2 the services are streamed to a file that the commit names.
///
/// @param data the user data of the commit; empty for a new index
record CommittedState(Map<String, String> data) {
    private static final String INLINE_FORMAT = "1";
    private static final String FILE_FORMAT = "2";
    private static final String FORMAT_KEY = "format";
    private static final String INDEX_KEY = "applied";
    private static final String STATE_KEY = "state";
    private static final String FILE_KEY = "services";

    /// Lucene neither uses nor deletes such names.
    private static final String FILE_PREFIX = "services-";

    /// The state in format 1, which every release opens.
    static CommittedState inline(long index, Consumer<SnapshotWriter> services, Bytes rules) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        services.accept(all::write);
        return new CommittedState(
                Map.of(
                        FORMAT_KEY, INLINE_FORMAT,
                        INDEX_KEY, Long.toString(index),
                        STATE_KEY, encode(Bytes.wrap(all.toByteArray()), rules)));
    }

    /// Writes and fsyncs the file of the services for the commit after this one.
    CommittedState next(Directory files, long index, Consumer<SnapshotWriter> services, Bytes rules)
            throws IOException {
        deleteOtherFiles(files);
        String last = data.getOrDefault(FILE_KEY, FILE_PREFIX + 0);
        String name = FILE_PREFIX + (Long.parseLong(last.substring(FILE_PREFIX.length())) + 1);
        try (IndexOutput out = files.createOutput(name, IOContext.DEFAULT)) {
            services.accept((bytes, offset, count) -> {
                try {
                    out.writeBytes(bytes, offset, count);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
            CodecUtil.writeFooter(out);
        }
        files.sync(List.of(name));
        return new CommittedState(
                Map.of(
                        FORMAT_KEY,
                        FILE_FORMAT,
                        INDEX_KEY,
                        Long.toString(index),
                        STATE_KEY,
                        encode(Bytes.EMPTY, rules),
                        FILE_KEY,
                        name));
    }

    private static String encode(Bytes services, Bytes rules) {
        return Base64.getEncoder()
                .encodeToString(
                        new BytesWriter().bytes(services).bytes(rules).finish().toByteArray());
    }

    /// Deletes the files of earlier commits, and of one that a crash has interrupted.
    void deleteOtherFiles(Directory files) throws IOException {
        for (String name : files.listAll()) {
            if (name.startsWith(FILE_PREFIX) && !name.equals(data.get(FILE_KEY))) {
                files.deleteFile(name);
            }
        }
    }

    /// Checks the format, and the checksum of the services' file.
    void verify(VerifiedDirectory files) throws IOException {
        String format = data.getOrDefault(FORMAT_KEY, INLINE_FORMAT);
        if (!format.equals(INLINE_FORMAT) && !format.equals(FILE_FORMAT)) {
            throw new IOException(
                    "it has format " + format + "; start the node with a newer release");
        }
        String name = data.get(FILE_KEY);
        if (name != null) {
            files.openInput(name, IOContext.READONCE).close();
        }
    }

    long index() {
        return Long.parseLong(data.getOrDefault(INDEX_KEY, "0"));
    }

    /// Passes on the services and then the rules, unless the index is new.
    void load(Directory files, Consumer<SnapshotReader> services, Consumer<Bytes> rules) {
        String encoded = data.get(STATE_KEY);
        if (encoded == null) {
            return;
        }
        BytesReader state = new BytesReader(Bytes.wrap(Base64.getDecoder().decode(encoded)));
        Bytes inline = state.bytes();
        String name = data.get(FILE_KEY);
        if (name == null) {
            services.accept(new ByteArrayInputStream(inline.toByteArray())::read);
        } else {
            try (IndexInput in = files.openInput(name, IOContext.READONCE)) {
                services.accept((bytes, offset, count) -> read(in, bytes, offset, count));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        rules.accept(state.bytes());
    }

    private static int read(IndexInput in, byte[] bytes, int offset, int countMax) {
        long left = in.length() - CodecUtil.footerLength() - in.getFilePointer();
        if (left == 0) {
            return -1;
        }
        int count = (int) Math.min(left, countMax);
        try {
            in.readBytes(bytes, offset, count);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return count;
    }
}
