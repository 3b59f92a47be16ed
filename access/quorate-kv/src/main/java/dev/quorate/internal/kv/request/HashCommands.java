package dev.quorate.internal.kv.request;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.KvWrite.Step.Ask;
import dev.quorate.internal.kv.command.KvWrite.Step.Change;
import dev.quorate.internal.kv.request.Translation.Input;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvQuery.FieldForm;
import dev.quorate.kv.command.KvQuery.HashForm;
import dev.quorate.types.Bytes;
import java.util.List;

/// Commands on hashes: their entries in the command table, and their translation.
public final class HashCommands {
    private static final CommandFamily<Translation> HASH = new CommandFamily<>(CommandGroup.HASH);

    /// The definitions of these commands.
    public static final List<CommandDefinition<Translation>> COMMANDS =
            List.of(
                    HASH.write("hdel", -3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(N)", "Removes fields of a hash.")
                            .runs(HashCommands::delete),
                    HASH.read("hexists", 3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(1)", "Tells whether a field of a hash exists.")
                            .runs(in -> fields(in, FieldForm.EXISTS)),
                    HASH.read("hget", 3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(1)", "Returns the value of a field of a hash.")
                            .runs(in -> fields(in, FieldForm.VALUE)),
                    HASH.read("hgetall", 2)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(N)", "Returns all fields of a hash and their values.")
                            .runs(in -> whole(in, HashForm.ALL)),
                    HASH.write("hincrby", 4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "2.0.0",
                                    "O(1)",
                                    "Increments the integer value of a field of a hash.")
                            .runs(HashCommands::increment),
                    HASH.read("hkeys", 2)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(N)", "Returns the fields of a hash.")
                            .runs(in -> whole(in, HashForm.NAMES)),
                    HASH.read("hlen", 2, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(1)", "Returns the number of fields of a hash.")
                            .runs(in -> whole(in, HashForm.COUNT)),
                    HASH.read("hmget", -3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(N)", "Returns the values of several fields of a hash.")
                            .runs(in -> fields(in, FieldForm.VALUES)),
                    HASH.write("hmset", -4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(N)", "Sets several fields of a hash.")
                            .runs(in -> set(in, Condition.ALWAYS, Answer.OK)),
                    HASH.read("hscan", -3)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "2.8.0",
                                    "O(1)",
                                    "Returns some fields of a hash, and a cursor to continue.")
                            .runs(in -> new Ask(scan(in.key(), in.words()))),
                    HASH.write("hset", -4, DENYOOM, FAST)
                            .key(1)
                            .onlyWrites()
                            .since(V2)
                            .doc(
                                    "2.0.0",
                                    "O(N)",
                                    "Sets fields of a hash and returns how many are new.")
                            .runs(in -> set(in, Condition.ALWAYS, Answer.NUMBER)),
                    HASH.write("hsetnx", 4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(1)", "Sets a field of a hash if it does not exist.")
                            .runs(in -> set(in, Condition.IF_ABSENT, Answer.NUMBER)),
                    HASH.read("hstrlen", 3, FAST)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "3.2.0",
                                    "O(1)",
                                    "Returns the length of the value of a field of a hash.")
                            .runs(in -> fields(in, FieldForm.LENGTH)),
                    HASH.read("hvals", 2)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(N)", "Returns the values of a hash.")
                            .runs(in -> whole(in, HashForm.VALUES)));

    private HashCommands() {}

    private static Step fields(Input in, FieldForm form) throws RefusedException {
        checkNames(in.from(2), 1);
        return new Ask(new KvQuery.Fields(in.key(), in.from(2), form));
    }

    private static Step whole(Input in, HashForm form) {
        return new Ask(new KvQuery.Hash(in.key(), form));
    }

    /// `HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]`.
    private static KvQuery scan(Bytes key, List<Bytes> request) throws RefusedException {
        long mark = Decimal.parse(request.get(2)).orElse(-1);
        if (mark < 0) {
            throw RefusedException.because("ERR invalid cursor");
        }
        ScanOptions options = ScanOptions.parse(request.subList(3, request.size()), true);
        return new KvQuery.HashPage(
                key, mark, options.count(), options.pattern(), options.namesOnly());
    }

    private static Step delete(Input in) throws RefusedException {
        checkNames(in.from(2), 1);
        return new Change(new KvWrite.HashDelete(in.key(), in.from(2)));
    }

    private static Step increment(Input in) throws RefusedException {
        checkNames(in.from(2), 2);
        return new Change(new KvWrite.HashIncrement(in.key(), in.word(2), in.integer(3)));
    }

    private static Step set(Input in, Condition condition, Answer answer) throws RefusedException {
        checkNames(in.from(2), 2);
        if (in.words().size() % 2 != 0) {
            throw RefusedException.arity(in.spec().name());
        }
        return new Change(
                new KvWrite.HashSet(
                        in.key(), in.from(2), condition == Condition.IF_ABSENT, answer));
    }

    private static void checkNames(List<Bytes> arguments, int step) throws RefusedException {
        for (int i = 0; i < arguments.size(); i += step) {
            if (arguments.get(i).length() > Limits.KEY_BYTES_MAX) {
                throw RefusedException.limit(
                        "ERR field exceeds " + Limits.KEY_BYTES_MAX + " bytes");
            }
        }
    }
}
