package dev.quorate.internal.backups.objects;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.storage.LockFile;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Objects as files that only their owner can read. A file is written under a temporary name, and
/// gets its own as a hard link, which fails if the name is taken.
public record DirectoryStore(Path path) implements ObjectStore {
    private static final String TEMPORARY = ".writing-";
    private static final String LOCK = ".create.lock";

    @Override
    public boolean create(String name, Bytes content) throws IOException {
        Path temporary = path.resolve(TEMPORARY + UUID.randomUUID());
        try {
            DurableFiles.writeNew(temporary, content, Readers.OWNER);
            publish(temporary, path.resolve(name));
        } catch (FileAlreadyExistsException _) {
            if (!has(name, content)) {
                return false;
            }
        } catch (NoSuchFileException gone) {
            if (Files.isDirectory(path)) {
                throw gone;
            }
            throw new BackupFailed(
                    path + " does not exist any more: mount its disk, or repeat `quorate backup`",
                    gone);
        } finally {
            Files.deleteIfExists(temporary);
        }
        DurableFiles.sync(path);
        return true;
    }

    private void publish(Path temporary, Path file) throws IOException {
        try {
            Files.createLink(file, temporary);
        } catch (FileAlreadyExistsException | NoSuchFileException refused) {
            throw refused;
        } catch (FileSystemException | UnsupportedOperationException noLinks) {
            // a rename would replace a file that another node creates just before it
            try (LockFile lock = LockFile.tryLock(path, LOCK)) {
                if (lock == null) {
                    throw new IOException("another process creates a file in " + path, noLinks);
                }
                if (Files.exists(file)) {
                    throw new FileAlreadyExistsException(file.toString());
                }
                DurableFiles.rename(temporary, file);
            }
        }
    }

    @Override
    public @Nullable Bytes read(String name) throws IOException {
        try {
            return Files.isDirectory(path)
                    ? Bytes.wrap(Files.readAllBytes(path.resolve(name)))
                    : null;
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    @Override
    public List<Listed> list(String after, int countMax) throws IOException {
        List<Listed> found = new ArrayList<>();
        for (String name : names(one -> one.compareTo(after) > 0 && !one.startsWith(TEMPORARY))) {
            if (found.size() == countMax) {
                break;
            }
            Optional.ofNullable(listed(name)).ifPresent(found::add);
        }
        return found;
    }

    private List<String> names(Predicate<String> isWanted) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(isWanted)
                    .sorted()
                    .toList();
        }
    }

    private @Nullable Listed listed(String name) throws IOException {
        try {
            BasicFileAttributes file =
                    Files.readAttributes(path.resolve(name), BasicFileAttributes.class);
            return new Listed(
                    name,
                    file.isDirectory(),
                    file.size(),
                    file.lastModifiedTime().to(TimeUnit.MICROSECONDS));
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path.resolve(name));
    }

    @Override
    public ObjectStore folder(String name) {
        return new DirectoryStore(path.resolve(name));
    }

    @Override
    public ObjectStore parent() {
        return new DirectoryStore(path.toAbsolutePath().resolve("..").normalize());
    }

    @Override
    public void createFolder() throws IOException {
        if (!Files.isDirectory(path)) {
            // only its owner may read all values
            DurableFiles.createPrivateDirectory(path);
            DurableFiles.syncNameOf(path);
        }
    }

    @Override
    public void abortWrites(long beforeMicros, Predicate<String> isOwn) throws IOException {
        for (String name : names(one -> one.startsWith(TEMPORARY))) {
            Listed file = listed(name);
            if (file != null && file.modifiedMicros() < beforeMicros) {
                delete(name);
            }
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
