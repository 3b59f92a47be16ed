package dev.quorate.internal.tables.store;

import dev.quorate.query.QueryFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The files of one index, of which Lucene gets only verified bytes (ADR 50). A file is compared
/// with its checksum when it is first opened; that gives the checksums by which a [VerifiedInput]
/// verifies each block that it reads later. Thread-safe.
///
/// Damage is thrown as a temporary [QueryFailure], so that a query asks another replica.
public final class VerifiedDirectory extends FilterDirectory {
    private final Path path;
    private final String remedy;
    private final Map<String, int[]> checksums = new ConcurrentHashMap<>();
    // the files that are not being written any more
    private final Set<String> complete = new ConcurrentSkipListSet<>();
    private volatile String damage = "";

    /// @param path names the directory in messages
    public VerifiedDirectory(Directory files, Path path) {
        this(files, path, "a snapshot of another replica replaces it, otherwise restore a backup");
    }

    /// Verifies a directory, with another remedy for damage.
    public VerifiedDirectory(Directory files, Path path, String remedy) {
        super(files);
        this.path = path;
        this.remedy = remedy;
    }

    /// Names a damaged file; empty if none was found.
    public String damage() {
        return damage;
    }

    private QueryFailure damaged(String name) {
        damage = "the index file " + path.resolve(name) + " is damaged; " + remedy;
        return QueryFailure.lost(damage);
    }

    /// Verifies the files of the last commit.
    public void verifyLastCommit() throws IOException {
        if (DirectoryReader.indexExists(this)) {
            for (String name :
                    SegmentInfos.readLatestCommit(this).files(/* includeSegmentsFile= */ true)) {
                openInput(name, IOContext.READONCE).close();
            }
        }
    }

    @Override
    public IndexInput openInput(String name, IOContext context) throws IOException {
        IndexInput file = in.openInput(name, context);
        try {
            int[] blocks = checksums.get(name);
            if (blocks == null) {
                blocks = new FileChecksums(file).finish();
                if (blocks == null) {
                    throw damaged(name);
                }
                checksums.put(name, blocks);
                complete.add(name);
            }
            return new VerifiedInput(file, blocks, () -> damaged(name));
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    @Override
    public void sync(Collection<String> names) throws IOException {
        in.sync(names);
        complete.addAll(names);
    }

    @Override
    public void rename(String source, String target) throws IOException {
        forget(source);
        in.rename(source, target);
        complete.add(target);
    }

    @Override
    public void deleteFile(String name) throws IOException {
        forget(name);
        in.deleteFile(name);
    }

    private void forget(String name) {
        complete.remove(name);
        checksums.remove(name);
    }

    /// Begins to verify all files again.
    public Scrub scrub() {
        return new Scrub();
    }

    /// Verifies all present files again, also the parts that no query reads. One thread uses it.
    public final class Scrub implements AutoCloseable {
        private final ArrayDeque<String> names = new ArrayDeque<>(complete);
        private @Nullable IndexInput file;
        private @Nullable FileChecksums progress;

        private Scrub() {}

        /// Reads about so many bytes, and returns their number; 0 at the end.
        public long next(int bytesMax) {
            while (!names.isEmpty()) {
                String name = names.element();
                try {
                    if (progress == null) {
                        file = in.openInput(name, IOContext.DEFAULT);
                        progress = new FileChecksums(file);
                    }
                    long bytes = progress.read(bytesMax);
                    if (bytes > 0) {
                        return bytes;
                    }
                    if (progress.finish() == null) {
                        throw damaged(name);
                    }
                } catch (NoSuchFileException _) {
                    if (complete.contains(name)) { // otherwise Lucene has deleted it meanwhile
                        throw damaged(name);
                    }
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
                close();
                names.remove();
            }
            return 0;
        }

        @Override
        public void close() {
            IOUtils.closeWhileHandlingException(file);
            file = null;
            progress = null;
        }
    }
}
