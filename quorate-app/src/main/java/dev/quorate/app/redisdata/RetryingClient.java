package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.kv.rdb.ValueCommands;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Pipelines commands, and outlasts elections and lost connections. It repeats a whole sequence of
/// commands, never a part of one, so a sequence must have the same effect however much of it was
/// executed before. Not thread-safe.
final class RetryingClient implements AutoCloseable {
    private static final int WINDOW_COMMANDS_MAX = 2_000;
    private static final int WINDOW_BYTES = 2 * 1024 * 1024;
    private static final Duration RETRY_TIME = Duration.ofSeconds(60);
    private static final int ATTEMPTS_MIN = 3;
    private static final Duration PAUSE_STEP = Duration.ofMillis(100);
    private static final int PAUSE_STEPS_MAX = 20;

    /// Errors about one command; all others are about the server or the user.
    private static final Set<String> COMMAND_ERRORS =
            Set.of("ERR", "EXECABORT", "WRONGTYPE", "NOGROUP");

    private final RedisEndpoint endpoint;
    private @Nullable RespConnection connection;
    private int selected;
    private String lastFailure = "";

    private record Attempt(List<List<Bytes>> commands, List<Reply> replies) {}

    /// @throws CommandFailure if the server cannot be reached now
    RetryingClient(RedisEndpoint endpoint) {
        this.endpoint = endpoint;
        try {
            this.connection = RespConnection.open(endpoint);
        } catch (IOException e) {
            throw RespConnection.unreachable(endpoint, e);
        }
    }

    RedisEndpoint endpoint() {
        return endpoint;
    }

    /// The reply to a command, which may be any lasting error.
    Reply ask(Object... words) {
        return askIn(0, ValueCommands.words(words));
    }

    /// The reply to a command in a database.
    Reply askIn(int database, List<Bytes> command) {
        return attempt(database, List.of(List.of(command))).getFirst().getFirst();
    }

    /// Whether the server has a database.
    boolean has(int database) {
        if (database == 0) {
            return true;
        }
        Reply reply = ask("select", database);
        if (reply instanceof Reply.AnyError error) {
            requireAccepted(error);
            return false;
        }
        selected = database;
        return true;
    }

    /// The reply to a command that must succeed.
    Reply call(int database, Object... words) {
        Reply reply = each(database, List.of(ValueCommands.words(words))).getFirst();
        if (reply instanceof Reply.AnyError error) {
            throw refused(error);
        }
        return reply;
    }

    /// The replies to independent commands.
    List<Reply> each(int database, List<List<Bytes>> commands) {
        return run(database, commands.stream().map(List::of).toList()).stream()
                .map(List::getFirst)
                .toList();
    }

    /// The replies to each sequence, which may contain errors about its commands.
    ///
    /// @throws CommandFailure if the server stays unavailable, or refuses this client
    List<List<Reply>> run(int database, List<List<List<Bytes>>> sequences) {
        List<List<Reply>> replies = attempt(database, sequences);
        for (List<Reply> own : replies) {
            Reply.AnyError error = Replies.firstError(own);
            if (error != null) {
                requireAccepted(error);
            }
        }
        return replies;
    }

    private void requireAccepted(Reply.AnyError error) {
        if (!COMMAND_ERRORS.contains(Replies.code(error))) {
            throw refused(error);
        }
    }

    private CommandFailure refused(Reply.AnyError error) {
        return new CommandFailure(endpoint + " refuses a command: " + error.text());
    }

    private List<List<Reply>> attempt(int database, List<List<List<Bytes>>> sequences) {
        List<Attempt> all =
                sequences.stream().map(one -> new Attempt(one, new ArrayList<>())).toList();
        List<Attempt> open = all;
        int failures = 0;
        long failingSinceNanos = 0;
        while (!open.isEmpty()) {
            try {
                send(connected(database), open);
            } catch (IOException e) {
                lastFailure = RespConnection.describe(e);
                close();
            }
            List<Attempt> failed = open.stream().filter(one -> !isComplete(one)).toList();
            failed.forEach(one -> one.replies().clear());
            if (failures == 0 || failed.size() < open.size()) {
                failures = 0;
                failingSinceNanos = System.nanoTime();
            }
            open = failed;
            if (!open.isEmpty()) {
                pause(++failures, failingSinceNanos);
            }
        }
        return all.stream().map(Attempt::replies).toList();
    }

    private static boolean isComplete(Attempt attempt) {
        return attempt.replies().size() == attempt.commands().size()
                && attempt.replies().stream().noneMatch(Replies::isTemporary);
    }

    private void pause(int failures, long failingSinceNanos) {
        if (failures >= ATTEMPTS_MIN
                && System.nanoTime() - failingSinceNanos > RETRY_TIME.toNanos()) {
            throw new CommandFailure(
                    "%s has been unavailable for %d seconds (%s)."
                            .formatted(endpoint, RETRY_TIME.toSeconds(), lastFailure));
        }
        LockSupport.parkNanos(PAUSE_STEP.toNanos() * Math.min(failures, PAUSE_STEPS_MAX));
    }

    /// `SELECT` is not pipelined: after its failure, commands would go to another database.
    private RespConnection connected(int database) throws IOException {
        if (connection == null) {
            connection = RespConnection.open(endpoint);
            selected = 0;
        }
        if (selected != database) {
            if (connection.call("select", database) instanceof Reply.AnyError error) {
                if (Replies.isTemporary(error)) {
                    throw new IOException(error.text());
                }
                throw new CommandFailure(
                        "%s refuses database %d (%s), and databases are never merged."
                                .formatted(endpoint, database, error.text()));
            }
            selected = database;
        }
        return connection;
    }

    /// Stops after the first window with a temporary error. A window never ends within `MULTI`.
    private void send(RespConnection open, List<Attempt> attempts) throws IOException {
        List<List<Bytes>> window = new ArrayList<>();
        Deque<Attempt> owners = new ArrayDeque<>();
        long bytes = 0;
        for (Attempt attempt : attempts) {
            boolean isTransaction = attempt.commands().getFirst().equals(KeyWriter.MULTI);
            int left = attempt.commands().size();
            for (List<Bytes> command : attempt.commands()) {
                window.add(command);
                owners.add(attempt);
                bytes += ValueCommands.lengthOf(command);
                boolean mayEnd = --left == 0 || !isTransaction;
                if (mayEnd && (window.size() >= WINDOW_COMMANDS_MAX || bytes >= WINDOW_BYTES)) {
                    if (!exchange(open, window, owners)) {
                        return;
                    }
                    window = new ArrayList<>();
                    bytes = 0;
                }
            }
        }
        exchange(open, window, owners);
    }

    private boolean exchange(RespConnection open, List<List<Bytes>> window, Deque<Attempt> owners)
            throws IOException {
        boolean isServed = true;
        for (Reply reply : open.pipeline(window)) {
            owners.removeFirst().replies().add(reply);
            if (Replies.isTemporary(reply)) {
                isServed = false;
                lastFailure = reply instanceof Reply.AnyError error ? error.text() : lastFailure;
            }
        }
        return isServed;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
