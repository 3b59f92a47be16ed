package dev.quorate.internal.kv.request;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V1;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.kv.command.Expiry;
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
import dev.quorate.internal.listener.request.CommandTip;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvQuery.Form;
import java.util.List;

/// Commands on whole strings and on the existence and expiry of keys.
public final class StringCommands {
    private static final CommandFamily<Translation> GENERIC =
            new CommandFamily<>(CommandGroup.GENERIC);
    private static final CommandFamily<Translation> STRING =
            new CommandFamily<>(CommandGroup.STRING);

    /// The definitions of these commands.
    public static final List<CommandDefinition<Translation>> COMMANDS =
            List.of(
                    STRING.write("append", 3, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "2.0.0",
                                    "O(N)",
                                    "Appends a string to the value of a key, which is created if"
                                            + " there is none.")
                            .runs(StringCommands::append),
                    STRING.write("decr", 2, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Decrements the integer value of a key by one.")
                            .runs(in -> increment(in, -1)),
                    STRING.write("decrby", 3, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "1.0.0",
                                    "O(1)",
                                    "Decrements the integer value of a key by a number.")
                            .runs(in -> increment(in, negated(in.integer(2)))),
                    GENERIC.write("del", -2)
                            .keys(1, -1)
                            .onlyWrites()
                            .tips(CommandTip.MULTI_SHARD, CommandTip.SUM)
                            .since(V1)
                            .doc("1.0.0", "O(N)", "Deletes keys and returns how many there were.")
                            .runs(in -> new Change(new KvWrite.Delete(in.from(1)))),
                    STRING.write("delex", -2, FAST)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "8.4.0",
                                    "O(1)",
                                    "Deletes a key if its value is equal (IFEQ) or not equal (IFNE)"
                                            + " to another.")
                            .differs("No IFDEQ, IFDNE.")
                            .runs(in -> new Change(SetArguments.parseDelEx(in.words()))),
                    GENERIC.read("exists", -2, FAST)
                            .keys(1, -1)
                            .tips(CommandTip.MULTI_SHARD, CommandTip.SUM)
                            .since(V1)
                            .doc("1.0.0", "O(N)", "Counts how many of the keys exist.")
                            .differs("From 4,096 keys on, it reads views as MGET does.")
                            .runs(in -> new Ask(new KvQuery.Exists(in.from(1)))),
                    GENERIC.write("expire", -3, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Sets the expiry of a key in seconds from now.")
                            .differs("Now is the log's time.")
                            .runs(in -> expire(in, ExpiryUnit.EX)),
                    GENERIC.write("expireat", -3, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "1.2.0",
                                    "O(1)",
                                    "Sets the expiry of a key to a Unix time in seconds.")
                            .runs(in -> expire(in, ExpiryUnit.EXAT)),
                    GENERIC.read("expiretime", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "7.0.0",
                                    "O(1)",
                                    "Returns the expiry of a key as a Unix time in seconds.")
                            .runs(in -> expiry(in, Form.AT_SECONDS)),
                    STRING.read("get", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Returns the value of a key.")
                            .runs(in -> new Ask(new KvQuery.Get(in.key()))),
                    STRING.write("getdel", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc("6.2.0", "O(1)", "Returns the value of a key and deletes it.")
                            .runs(in -> new Change(new KvWrite.GetAndDelete(in.key()))),
                    STRING.write("getex", -2, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "6.2.0",
                                    "O(1)",
                                    "Returns the value of a key and changes its expiry.")
                            .runs(StringCommands::getAndExpire),
                    STRING.read("getrange", 4)
                            .key(1)
                            .since(V1)
                            .doc("2.4.0", "O(N)", "Returns a part of the value of a key.")
                            .runs(StringCommands::range),
                    STRING.write("getset", 3, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "1.0.0",
                                    "O(1)",
                                    "Sets the value of a key and returns the one before.")
                            .runs(in -> set(in, Condition.ALWAYS, Answer.OLD)),
                    STRING.write("incr", 2, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Increments the integer value of a key by one.")
                            .runs(in -> increment(in, 1)),
                    STRING.write("incrby", 3, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "1.0.0",
                                    "O(1)",
                                    "Increments the integer value of a key by a number.")
                            .runs(in -> increment(in, in.integer(2))),
                    STRING.read("mget", -2, FAST)
                            .keys(1, -1)
                            .tips(CommandTip.MULTI_SHARD)
                            .since(V1)
                            .doc("1.0.0", "O(N)", "Returns the values of several keys.")
                            .differs(
                                    "From 4,096 keys on, it locks their slots only to open"
                                            + " [views](adr/0046-redis-transactions.md), and counts"
                                            + " among the node's queries.")
                            .runs(in -> new Ask(new KvQuery.GetMany(in.from(1)))),
                    STRING.write("mset", -3, DENYOOM)
                            .keys(new KeySpec.Range(1, -1, 2))
                            .onlyWrites()
                            .tips(CommandTip.MULTI_SHARD, CommandTip.ALL_SUCCEEDED)
                            .since(V1)
                            .doc("1.0.1", "O(N)", "Sets the values of several keys together.")
                            .runs(in -> setMany(in, Condition.ALWAYS)),
                    STRING.write("msetnx", -3, DENYOOM)
                            .keys(new KeySpec.Range(1, -1, 2))
                            .since(V1)
                            .doc(
                                    "1.0.1",
                                    "O(N)",
                                    "Sets the values of several keys if none of them exists.")
                            .runs(in -> setMany(in, Condition.IF_ABSENT)),
                    GENERIC.write("persist", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc("2.2.0", "O(1)", "Removes the expiry of a key.")
                            .runs(in -> new Change(new KvWrite.Persist(in.key()))),
                    GENERIC.write("pexpire", -3, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "2.6.0",
                                    "O(1)",
                                    "Sets the expiry of a key in milliseconds from now.")
                            .differs("Now is the log's time.")
                            .runs(in -> expire(in, ExpiryUnit.PX)),
                    GENERIC.write("pexpireat", -3, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "2.6.0",
                                    "O(1)",
                                    "Sets the expiry of a key to a Unix time in milliseconds.")
                            .runs(in -> expire(in, ExpiryUnit.PXAT)),
                    GENERIC.read("pexpiretime", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "7.0.0",
                                    "O(1)",
                                    "Returns the expiry of a key as a Unix time in milliseconds.")
                            .runs(in -> expiry(in, Form.AT_MILLIS)),
                    STRING.write("psetex", 4, DENYOOM)
                            .key(1)
                            .onlyWrites()
                            .since(V1)
                            .doc(
                                    "2.6.0",
                                    "O(1)",
                                    "Sets the value of a key and its expiry in milliseconds.")
                            .runs(in -> setWithExpiry(in, ExpiryUnit.PX)),
                    GENERIC.read("pttl", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "2.6.0",
                                    "O(1)",
                                    "Returns the milliseconds left until a key expires.")
                            .differs("At least 1 while the key is there.")
                            .runs(in -> expiry(in, Form.MILLIS_LEFT)),
                    STRING.write("set", -3, DENYOOM)
                            .key(1)
                            .readsKeysIf(SetArguments::readsValue)
                            .since(V1)
                            .doc(
                                    "1.0.0",
                                    "O(1)",
                                    "Sets the value of a key, on conditions and with an expiry if"
                                            + " wanted.")
                            .differs("With IFEQ and IFNE, but no IFDEQ, IFDNE.")
                            .runs(in -> new Change(SetArguments.parse(in.words()))),
                    STRING.write("setex", 4, DENYOOM)
                            .key(1)
                            .onlyWrites()
                            .since(V1)
                            .doc(
                                    "2.0.0",
                                    "O(1)",
                                    "Sets the value of a key and its expiry in seconds.")
                            .runs(in -> setWithExpiry(in, ExpiryUnit.EX)),
                    STRING.write("setnx", 3, DENYOOM, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Sets the value of a key if it does not exist.")
                            .runs(in -> set(in, Condition.IF_ABSENT, Answer.NUMBER)),
                    STRING.read("strlen", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc("2.2.0", "O(1)", "Returns the length of the value of a key.")
                            .runs(in -> new Ask(new KvQuery.Length(in.key()))),
                    STRING.read("substr", 4)
                            .key(1)
                            .since(V1)
                            .doc(
                                    "1.0.0",
                                    "O(N)",
                                    "Returns a part of the value of a key; the old name of"
                                            + " GETRANGE.")
                            .runs(StringCommands::range),
                    GENERIC.read("touch", -2, FAST)
                            .keys(1, -1)
                            .tips(CommandTip.MULTI_SHARD, CommandTip.SUM)
                            .since(V1)
                            .doc("3.2.1", "O(N)", "Counts how many of the keys exist.")
                            .differs(
                                    "Nothing is evicted, so no access time is kept. From 4,096 keys"
                                            + " on, it reads views as MGET does.")
                            .runs(in -> new Ask(new KvQuery.Exists(in.from(1)))),
                    GENERIC.read("ttl", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Returns the seconds left until a key expires.")
                            .runs(in -> expiry(in, Form.SECONDS_LEFT)),
                    GENERIC.read("type", 2, FAST)
                            .key(1)
                            .since(V1)
                            .doc("1.0.0", "O(1)", "Returns the type of the value of a key.")
                            .runs(in -> new Ask(new KvQuery.Type(in.key()))),
                    GENERIC.write("unlink", -2, FAST)
                            .keys(1, -1)
                            .onlyWrites()
                            .tips(CommandTip.MULTI_SHARD, CommandTip.SUM)
                            .since(V1)
                            .doc("4.0.0", "O(N)", "Deletes keys and returns how many there were.")
                            .differs("The same as DEL.")
                            .runs(in -> new Change(new KvWrite.Delete(in.from(1)))));

    private StringCommands() {}

    private static Step range(Input in) throws RefusedException {
        return new Ask(new KvQuery.Range(in.key(), in.integer(2), in.integer(3)));
    }

    private static Step expiry(Input in, Form form) {
        return new Ask(new KvQuery.ExpiryOf(in.key(), form));
    }

    private static Step set(Input in, Condition condition, Answer answer) {
        return new Change(
                new KvWrite.Set(in.key(), in.word(2), condition, answer, new Expiry.Never()));
    }

    private static Step setWithExpiry(Input in, ExpiryUnit unit) throws RefusedException {
        Expiry expiry = unit.positive(in.spec().name(), in.word(2));
        return new Change(
                new KvWrite.Set(in.key(), in.word(3), Condition.ALWAYS, Answer.OK, expiry));
    }

    private static Step getAndExpire(Input in) throws RefusedException {
        return in.words().size() == 2
                ? new Ask(new KvQuery.Get(in.key()))
                : new Change(SetArguments.parseGetEx(in.words()));
    }

    private static Step increment(Input in, long delta) {
        return new Change(new KvWrite.Increment(in.key(), delta));
    }

    private static long negated(long delta) throws RefusedException {
        if (delta == Long.MIN_VALUE) {
            throw RefusedException.because("ERR decrement would overflow");
        }
        return -delta;
    }

    private static Step append(Input in) {
        return new Change(new KvWrite.Append(in.key(), in.word(2), in.valueBytesMax()));
    }

    private static Step setMany(Input in, Condition condition) throws RefusedException {
        if (in.words().size() % 2 == 0) {
            throw RefusedException.arity(in.spec().name());
        }
        return new Change(new KvWrite.SetMany(in.from(1), condition));
    }

    private static Step expire(Input in, ExpiryUnit unit) throws RefusedException {
        return new Change(ExpireArguments.parse(in.spec().name(), unit, in.words()));
    }
}
