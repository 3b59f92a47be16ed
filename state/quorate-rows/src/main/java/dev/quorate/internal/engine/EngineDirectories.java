package dev.quorate.internal.engine;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.rows.engine.EngineFailure;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directories of one group's engine.
///
/// ```text
/// group-7/3/         the state: the highest number counts
/// group-7/2/         an earlier one, while views read it
/// group-7/loading/   a snapshot, which gets the next number once it is complete (rule R4)
/// ```
record EngineDirectories(Path root) {
    /// How the names of a recovery's copies begin.
    static final String SCRATCH = "scratch-";

    private static final String REMOVED = "removed-";
    private static final Pattern GROUP = Pattern.compile("group-([0-9]{1,18})");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /// With less free space, any failure is taken to be caused by that.
    private static final long FREE_BYTES_MIN = 1 << 20;

    static EngineDirectories of(Path engines, GroupId group) {
        return new EngineDirectories(engines.resolve("group-" + group.value()));
    }

    /// The groups that have a directory.
    static List<GroupId> groupsIn(Path engines) {
        return namesIn(engines).stream()
                .map(GROUP::matcher)
                .filter(Matcher::matches)
                .map(name -> new GroupId(Long.parseLong(name.group(1))))
                .sorted()
                .toList();
    }

    /// Deletes what an interrupted removal or recovery has left.
    static void deleteLeftovers(Path engines) {
        namesIn(engines).stream()
                .filter(name -> name.startsWith(REMOVED) || name.startsWith(SCRATCH))
                .map(engines::resolve)
                .forEach(new EngineDirectories(engines)::delete);
    }

    private static List<String> namesIn(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(one -> one.getFileName().toString()).toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private long lastNumber() {
        return namesIn(root).stream()
                .filter(NUMBER.asMatchPredicate())
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
    }

    private Path numbered(long number) {
        return root.resolve(Long.toString(number));
    }

    private Path loading() {
        return root.resolve("loading");
    }

    /// The directory of the state, which is created if there is none. Deletes all others.
    Path current() {
        return using(() -> {
            Path current = numbered(Math.max(1, lastNumber()));
            if (!Files.isDirectory(current)) {
                Files.createDirectories(current);
                Path parent = Objects.requireNonNull(root.getParent());
                for (Path created : List.of(current, root, parent)) {
                    DurableFiles.syncNameOf(created);
                }
            }
            namesIn(root).stream()
                    .map(root::resolve)
                    .filter(one -> !one.equals(current))
                    .forEach(this::delete);
            return current;
        });
    }

    /// An empty directory for a snapshot.
    Path beginLoad() {
        cancelLoad();
        return using(() -> Files.createDirectories(loading()));
    }

    /// Makes that directory the state, and returns its new name.
    Path finishLoad() {
        return using(() -> {
            Path next = numbered(lastNumber() + 1);
            DurableFiles.sync(loading());
            DurableFiles.rename(loading(), next);
            DurableFiles.syncNameOf(next);
            return next;
        });
    }

    /// Deletes that directory, if it is still there.
    void cancelLoad() {
        delete(loading());
    }

    /// Copies the state, of which no engine may be open.
    void copyTo(EngineDirectories target) {
        Path from = numbered(lastNumber());
        if (!Files.isDirectory(from)) {
            return;
        }
        Path to = target.current();
        var _ =
                target.using(() -> {
                    try (Stream<Path> all = Files.walk(from)) {
                        for (Path one : all.skip(1).toList()) {
                            Files.copy(one, to.resolve(from.relativize(one)));
                        }
                    }
                    return to;
                });
    }

    /// Deletes all, so that no crash leaves a part of the state under its name.
    void remove() {
        Path removed = root.resolveSibling(REMOVED + root.getFileName());
        delete(removed);
        if (Files.exists(root)) {
            delete(
                    using(() -> {
                        DurableFiles.rename(root, removed);
                        DurableFiles.syncNameOf(removed);
                        return removed;
                    }));
        }
    }

    void delete(Path tree) {
        if (Files.exists(tree)) {
            var _ =
                    using(() -> {
                        DurableFiles.deleteTree(tree);
                        return tree;
                    });
        }
    }

    long freeBytes() {
        Path existing = root.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        return existing.toFile().getUsableSpace();
    }

    /// Runs work on these files; see [#failure].
    <T> T using(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception thrown) {
            throw failure(thrown);
        }
    }

    /// What to throw after an exception: a [StorageFull] if the disk is full, however the engine
    /// has reported that.
    RuntimeException failure(Exception thrown) {
        if (!(thrown instanceof StorageFull) && freeBytes() < FREE_BYTES_MIN) {
            return new StorageFull("no space is left for " + root, thrown);
        }
        return thrown instanceof RuntimeException unchecked
                ? unchecked
                : new EngineFailure("the engine in " + root + " has failed: " + thrown, thrown);
    }
}
