package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/// The cluster that an import writes to. Each call takes keys of one database.
final class ImportTarget implements AutoCloseable {
    private final ParallelClients clients;
    private final BatchCommands batches = new BatchCommands();
    private final boolean mayHaveKeys;
    private final Set<Integer> databases = new TreeSet<>();

    ImportTarget(RedisEndpoint endpoint, boolean mayHaveKeys) {
        this.clients = new ParallelClients(endpoint);
        this.mayHaveKeys = mayHaveKeys;
    }

    RetryingClient client() {
        return clients.first();
    }

    /// Whether it may have keys that are not from this import.
    boolean mayHaveKeys() {
        return mayHaveKeys;
    }

    /// The databases that were prepared.
    Set<Integer> databases() {
        return new TreeSet<>(databases);
    }

    /// Checks a database before the first write to it.
    ///
    /// @throws CommandFailure if it does not exist, or has keys and must not
    void prepare(int database) {
        if (!databases.add(database)) {
            return;
        }
        long size = size(database);
        if (size > 0 && !mayHaveKeys) {
            throw new CommandFailure(
                    ("Database %d of %s already has %,d keys. Empty it, or give --replace, which"
                                    + " overwrites keys of the same name and keeps the others.")
                            .formatted(database, client().endpoint(), size));
        }
    }

    long size(int database) {
        return Replies.number(client().call(database, "dbsize"));
    }

    /// Writes keys, and returns those that are refused.
    List<KeyProblem> write(List<RdbKey> keys) {
        return clients.divide(left(keys, batches::write), RdbKey::name, KeyWriter::write);
    }

    void delete(int database, List<Bytes> names) {
        clients.divide(
                        names,
                        name -> name,
                        (client, part) -> KeyReader.each(client, database, "del", part))
                .forEach(Replies::number);
    }

    /// Rewrites differing keys once, then compares again, and returns those that still differ. A
    /// command with an unknown outcome may have taken effect after its repetition.
    List<KeyProblem> verify(List<RdbKey> keys) {
        List<RdbKey> different = compare(keys).stream().map(KeyProblem::key).toList();
        List<KeyProblem> problems = new ArrayList<>(write(different));
        Set<Bytes> refused = new HashSet<>();
        problems.forEach(problem -> refused.add(problem.key().name()));
        problems.addAll(
                compare(different.stream().filter(key -> !refused.contains(key.name())).toList()));
        return problems;
    }

    private List<KeyProblem> compare(List<RdbKey> keys) {
        return clients.divide(
                left(keys, batches::compare), RdbKey::name, KeyComparison::differences);
    }

    /// The keys that [BatchCommands] leaves to ordinary commands.
    private List<RdbKey> left(
            List<RdbKey> keys, BiFunction<RetryingClient, List<RdbKey>, List<RdbKey>> work) {
        return !keys.isEmpty() && batches.areOffered(client(), keys.getFirst())
                ? clients.divide(keys, RdbKey::name, work)
                : keys;
    }

    @Override
    public void close() {
        clients.close();
    }
}
