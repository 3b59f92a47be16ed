package dev.quorate.tables.store;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.QueryProvider;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.RelationFunctions;
import dev.quorate.tables.search.SearchFunctions;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.IOUtils;

/// The state machines of a node that stores tables, one Lucene index for each group, and hosts
/// services beside them. Meant for up to 64 groups on a node.
///
/// ```java
/// Quorate node = Quorate.start(config, Tables.in(config.directory().resolve("data")));
/// ```
///
/// The cache of verified index blocks takes up to a sixteenth of the heap.
public final class Tables implements StateMachineFactory, QueryProvider, ServiceHost {
    /// The functions of all families. A node with another engine registers them, too.
    public static final List<QueryFunction<?, ?>> FAMILIES =
            Stream.of(RelationFunctions.ALL, SearchFunctions.ALL, Graph.FUNCTIONS)
                    .flatMap(List::stream)
                    .toList();

    private static final Pattern GROUP = Pattern.compile("g\\d{1,18}");

    private final Path directory;
    private final Services services;
    private final IndexingThreads threads = new IndexingThreads();

    private Tables(Path directory, Services services) {
        this.directory = directory;
        this.services = services;
    }

    /// Keeps the indexes in a directory, which no other node may use.
    public static Tables in(Path directory, Service<?, ?, ?>... services) {
        return new Tables(directory, Services.of(services));
    }

    private GroupFiles filesOf(GroupId group) {
        return new GroupFiles(directory.resolve(group.toString()));
    }

    @Override
    public StateMachine open(GroupId group) {
        GroupFiles files = filesOf(group);
        files.requireRoom();
        try {
            GroupIndex index =
                    new GroupIndex(
                            new VerifiedDirectory(FSDirectory.open(files.path()), files.path()),
                            threads);
            try {
                // the entries of both directories must be durable before a commit in them is
                IOUtils.fsync(directory, /* isDir= */ true);
                IOUtils.fsync(directory.resolve(".."), /* isDir= */ true);
                return new TablesMachine(
                        index, (TransactionalStateMachine) services.open(group), files);
            } catch (IOException | RuntimeException failure) {
                index.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "the index in " + files.path() + " cannot be opened: " + failure.getMessage(),
                    failure);
        }
    }

    @Override
    public int versionOf(Bytes command) {
        return TableCommand.isOne(command)
                ? TableCommand.versionOf(command)
                : services.versionOf(command);
    }

    @Override
    public void discard(GroupId group) {
        filesOf(group).delete();
    }

    @Override
    public void keepOnly(List<GroupId> hosted) {
        groups().stream().filter(group -> !hosted.contains(group)).forEach(this::discard);
    }

    @Override
    public Optional<List<GroupId>> storedGroups() {
        return Optional.of(groups());
    }

    private List<GroupId> groups() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> groups = Files.list(directory)) {
            return groups.map(path -> path.getFileName().toString())
                    .filter(GROUP.asMatchPredicate())
                    .map(name -> new GroupId(Long.parseLong(name.substring(1))))
                    .sorted()
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public String whyNotMovable() {
        return services.whyNotMovable();
    }

    @Override
    public Map<String, Integer> versions() {
        return services.versions();
    }

    @Override
    public Services services() {
        return services;
    }

    @Override
    public List<QueryFunction<?, ?>> functions() {
        return Stream.<List<QueryFunction<?, ?>>>of(
                        FAMILIES, TableFunctions.ALL, List.of(threads.backlog()))
                .flatMap(List::stream)
                .toList();
    }
}
