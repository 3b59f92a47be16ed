package dev.quorate.internal.backups.objects;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A folder of named objects, which are written whole and never changed. It needs neither append,
/// rename nor locks. Methods block. Thread-safe.
///
/// `toString()` gives its location, as users write it.
public interface ObjectStore {
    /// An object or a folder in a listing.
    ///
    /// @param modifiedMicros when an object was created, by the clock of the store
    record Listed(String name, boolean isFolder, long bytes, long modifiedMicros) {}

    /// The store has refused a request, and will refuse it again: the credentials, their rights or
    /// the location are wrong.
    final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        /// Creates the failure.
        public Refused(String sentence) {
            super(sentence);
        }
    }

    /// Creates an object atomically and durably, unless the name is taken.
    ///
    /// @return whether the object has this content now
    /// @throws IOException if that is not known; the object may still appear later
    boolean create(String name, Bytes content) throws IOException;

    /// The content of an object; null if there is none.
    @Nullable Bytes read(String name) throws IOException;

    /// Whether an object exists with this content.
    default boolean has(String name, Bytes content) throws IOException {
        return Objects.equals(read(name), content);
    }

    /// The first objects and folders after a name, in order; none if this folder does not exist.
    List<Listed> list(String after, int countMax) throws IOException;

    /// All objects and folders, in order.
    default List<Listed> list() throws IOException {
        return list("", Integer.MAX_VALUE);
    }

    /// Deletes an object, if it exists.
    void delete(String name) throws IOException;

    /// A folder in this one, which need not exist.
    ObjectStore folder(String name);

    /// The folder that contains this one; itself at the top.
    ObjectStore parent();

    /// Creates this folder, in a store where objects need one. Nothing else does that, because a
    /// missing directory may be a disk that is not mounted.
    default void createFolder() throws IOException {}

    /// Frees the space of writes in this folder that began before a time, and never ended.
    ///
    /// @param isOwn gets the path of an object below this folder; other programs may write there
    ///   too
    void abortWrites(long beforeMicros, Predicate<String> isOwn) throws IOException;

    /// Whether this is in a bucket. Its name means the same on every node, unlike a path, and a
    /// lifecycle rule may expire any of its objects (rule B6).
    default boolean isBucket() {
        return new TargetAddress(toString(), "").isBucket();
    }

    /// The location of an object, for messages.
    default String locate(String name) {
        return this + "/" + name;
    }
}
