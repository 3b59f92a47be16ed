package dev.quorate.internal.storage;

import dev.quorate.internal.lane.NoSpace;
import java.nio.ByteBuffer;
import java.util.List;

/// File operations that the journal and the snapshot store need. Blocking.
///
/// Writes are durable only after [#force]. A crash may lose, keep or tear any write since the last
/// one, in any order; names (create, rename, delete) are durable only after [#forceNames].
public interface Disk {
    /// Names of all files, sorted.
    List<String> list();

    /// Size in bytes; `-1` when there is no such file.
    long size(String file);

    /// Reads into `target` from `offset` until it is full or the file ends.
    ///
    /// @return bytes read
    /// @throws Unreadable if the disk does not give some of these bytes back: only they are lost,
    ///   and what is in `target` is undefined
    /// @throws StorageFailure if the disk reports any other error; the node must stop
    int read(String file, long offset, ByteBuffer target);

    /// Creates the file filled with zeros. The content is durable, the name is not yet. On failure
    /// no file remains.
    ///
    /// @throws DiskFull if there is no room: the only error after which a caller may retry (rule
    ///   R8)
    /// @throws StorageFailure if the disk reports any other error
    void preallocate(String file, long bytes);

    /// Does a part of what [#preallocate] does, so that nothing waits long for it. Repeat the call
    /// until the file is complete; before that, the file is shorter.
    ///
    /// @param part how much to write now, in bytes
    /// @return whether the file is complete
    default boolean preallocate(String file, long bytes, long part) {
        preallocate(file, bytes);
        return true;
    }

    /// Writes the remaining bytes of `content` at `offset` of an existing file.
    ///
    /// @throws StorageFailure if the disk reports an error, a full disk included; the node must
    ///   stop
    void write(String file, long offset, ByteBuffer content);

    /// Writes the remaining bytes of `content` at `offset`, which is at most the file's size. The
    /// file grows, and is created if it does not exist.
    ///
    /// @throws DiskFull if there is no room; added bytes are undefined, earlier ones are unchanged
    /// @throws StorageFailure if the disk reports any other error
    default void extend(String file, long offset, ByteBuffer content) {
        if (size(file) < 0) {
            preallocate(file, 0);
        }
        write(file, offset, content);
    }

    /// Makes all earlier writes to `file` durable.
    ///
    /// Never called again after it has failed: the kernel may have dropped the dirty pages (Rebello
    /// et al., "Can Applications Recover from fsync Failures?", ATC 2020).
    ///
    /// @throws StorageFailure if the disk reports an error; the node must stop
    void force(String file);

    /// Gives a file another name, atomically, replacing what had it.
    void rename(String from, String to);

    /// Removes a file.
    void delete(String file);

    /// Makes names durable: of files created, renamed or deleted before.
    void forceNames();

    /// The disk is not reliable any more.
    final class StorageFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// @param message failed operation and file
        public StorageFailure(String message, Throwable cause) {
            super(message, cause);
        }

        /// @param message what was found, and where
        public StorageFailure(String message) {
            super(message);
        }
    }

    /// A range that the disk cannot read any more, a bad sector for example. The rest of the disk
    /// stays usable. Writing to a part of the range may fail, because the disk would have to read
    /// the rest of it first.
    final class Unreadable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final long from;
        private final long to;

        /// @param from start of the first unreadable range within the requested bytes, in bytes
        ///   from the start of the file
        /// @param to end of the range, exclusive; the bytes after it may be readable
        public Unreadable(String message, long from, long to, Throwable cause) {
            super(message, cause);
            this.from = from;
            this.to = to;
        }

        /// Start of the range, in bytes.
        public long from() {
            return from;
        }

        /// End of the range, exclusive, in bytes.
        public long to() {
            return to;
        }
    }

    /// There is no room for another segment.
    final class DiskFull extends NoSpace {
        private static final long serialVersionUID = 1L;

        /// @param message file and size
        public DiskFull(String message) {
            super(message);
        }
    }
}
