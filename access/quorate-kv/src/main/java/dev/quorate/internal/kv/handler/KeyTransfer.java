package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.KvWrite.Watched;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.DumpedValue;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/// Executes `RESTORE`.
final class KeyTransfer {
    private static final CommandFamily<CommandPlanner> GENERIC =
            new CommandFamily<>(CommandGroup.GENERIC);

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    GENERIC.write("restore", -4, DENYOOM)
                            .key(1)
                            .inTransaction(InTransaction.REFUSED)
                            .alsoIn(AclCategory.DANGEROUS)
                            .doc("2.6.0", "O(N)", "Creates a key from the reply to DUMP.")
                            .differs(
                                    "Takes payloads of Quorate and of Redis. The uncompressed value"
                                        + " must fit into one request. See also the values that [do"
                                        + " not fit](moving-from-redis.md#check-first).")
                            .runs(call -> call.server().keyTransfer().planRestore(call.request())));

    private static final long ANSWER_BYTES = 64;

    /// How often a value is read again because it has changed meanwhile.
    static final int ATTEMPTS_MAX = 100;

    private final ShardRoute route;
    private final IntSupplier valueBytesMax;

    KeyTransfer(ShardRoute route, IntSupplier valueBytesMax) {
        this.route = route;
        this.valueBytesMax = valueBytesMax;
    }

    /// The transfer for many keys at once.
    KeyBatches batches() {
        return new KeyBatches(route, valueBytesMax.getAsInt());
    }

    private static int slotOf(Bytes key) {
        return KeySlot.of(key.toByteArray());
    }

    private Plan planRestore(List<Bytes> request) throws RefusedException {
        Bytes key = request.get(1);
        DataRequests.checkLengths(List.of(key));
        Options options = Options.parse(request);
        return blocking(() -> restore(key, request.get(3), options), ANSWER_BYTES, false);
    }

    private Reply restore(Bytes key, Bytes dump, Options options) throws RefusedException {
        DumpedValue value = DumpedValue.decode(dump);
        return create(key, value, options.expiry(), options.replaces()) ? Reply.OK : busy();
    }

    private static Reply busy() {
        return new Reply.Failure("BUSYKEY Target key name already exists.");
    }

    /// Several commands of a group follow each other, so they need a thread.
    Plan blocking(Callable<Reply> action, long answerBytes, boolean isRead) {
        return new Plan.Exclusive(
                () -> CompletableFuture.supplyAsync(() -> result(action), route.scheduler()::spawn),
                answerBytes,
                isRead);
    }

    private static Reply result(Callable<Reply> action) {
        try {
            return action.call();
        } catch (RefusedException refused) {
            return refused.reply();
        } catch (Exception e) {
            return Reply.Unserved.unknown("the node failed: " + e);
        }
    }

    /// @param expiry the command that sets it, without the key; empty for none
    private record Options(List<Bytes> expiry, boolean replaces) {
        static Options parse(List<Bytes> request) throws RefusedException {
            long millis = Decimal.parse(request.get(2)).orElseThrow(RefusedException::notAnInteger);
            if (millis < 0) {
                throw RefusedException.because("ERR Invalid TTL value, must be >= 0");
            }
            boolean replaces = false;
            boolean isAbsolute = false;
            for (int i = 4; i < request.size(); i++) {
                switch (CommandSpec.lower(request.get(i))) {
                    case "replace" -> replaces = true;
                    case "absttl" -> isAbsolute = true;
                    // about eviction, which does not exist here
                    case "idletime" ->
                            hint(request, ++i, Long.MAX_VALUE, "IDLETIME value, must be >= 0");
                    case "freq" -> hint(request, ++i, 255, "FREQ value, must be >= 0 and <= 255");
                    default -> throw RefusedException.syntax();
                }
            }
            Bytes command = Bytes.utf8(isAbsolute ? "pexpireat" : "pexpire");
            return new Options(
                    millis == 0 ? List.of() : List.of(command, request.get(2)), replaces);
        }

        private static void hint(List<Bytes> request, int at, long max, String range)
                throws RefusedException {
            if (at == request.size()) {
                throw RefusedException.syntax();
            }
            long number =
                    Decimal.parse(request.get(at)).orElseThrow(RefusedException::notAnInteger);
            if (number < 0 || number > max) {
                throw RefusedException.because("ERR Invalid " + range);
            }
        }
    }

    static RefusedException changing(Bytes key) {
        return RefusedException.because(
                "ERR key '" + key.toUtf8() + "' changes all the time: try again later");
    }

    private String typeOf(Bytes key) throws RefusedException {
        return succeeded(ask(key, List.of(Bytes.utf8("type"), key)))
                        instanceof Reply.Simple(String name)
                ? name
                : "none";
    }

    Reply ask(Bytes key, List<Bytes> words) throws RefusedException {
        return step(words) instanceof Step.Ask(KvQuery query) ? ask(key, query) : Reply.NIL;
    }

    private Reply ask(Bytes key, KvQuery query) {
        return route.scheduler().join(route.read(slotOf(key), query, /* allowReplica= */ false));
    }

    private Step step(List<Bytes> words) throws RefusedException {
        return step(words, valueBytesMax.getAsInt());
    }

    /// Translates a command that reads or creates a value.
    static Step step(List<Bytes> words, int valueBytesMax) throws RefusedException {
        CommandSpec spec = DataRequests.find(words.getFirst());
        if (spec == null) {
            throw new IllegalStateException("unknown command: " + words.getFirst().toUtf8());
        }
        if (!spec.fits(words.size())) {
            throw DumpedValue.badFormat(); // it has no elements
        }
        return new DataRequests(valueBytesMax).step(spec, words);
    }

    static Reply succeeded(Reply reply) throws RefusedException {
        if (reply instanceof Reply.AnyError error) {
            throw RefusedException.of(error);
        }
        return reply;
    }

    Watched watch(Bytes key) throws RefusedException {
        List<Bytes> keys = List.of(key);
        return succeeded(ask(key, new KvQuery.Fingerprint(keys))) instanceof Reply.Bulk(Bytes seen)
                ? new Watched(keys, seen)
                : new Watched(keys, Bytes.EMPTY);
    }

    /// Creates a key in one atomic step.
    ///
    /// @param expiry see [Options]
    /// @return false if the key exists and must not be replaced
    boolean create(Bytes key, DumpedValue value, List<Bytes> expiry, boolean replaces)
            throws RefusedException {
        List<Step> steps = new ArrayList<>();
        if (replaces) {
            steps.add(new Step.Change(new KvWrite.Delete(List.of(key))));
        }
        for (List<Bytes> command : value.creating(key)) {
            steps.add(step(command));
        }
        if (!expiry.isEmpty()) {
            steps.add(step(List.of(expiry.getFirst(), key, expiry.getLast())));
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            List<Watched> watched = replaces ? List.of() : List.of(watch(key));
            if (!replaces && !typeOf(key).equals("none")) {
                return false;
            }
            if (isDone(key, new KvWrite.Transaction(watched, steps))) {
                return true;
            }
        }
        throw changing(key);
    }

    /// Executes a transaction, and returns false if a watched key has changed.
    boolean isDone(Bytes key, KvWrite.Transaction transaction) throws RefusedException {
        Reply reply = succeeded(route.scheduler().join(route.write(slotOf(key), transaction)));
        if (reply instanceof Reply.Sequence(List<Reply> answers)) {
            for (Reply answer : answers) {
                succeeded(answer);
            }
            return true;
        }
        return false;
    }
}
