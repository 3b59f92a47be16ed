package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.DumpedValue;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Executes `MRESTORE` and `MDUMP` on the plain port (ADR 53). The keys of each vShard are one log
/// entry or one query, without locks, and all of these run side by side. So the commands are not
/// atomic, and each key has a reply of its own, which may be an error.
record KeyBatches(ShardRoute route, int valueBytesMax) {
    /// The definition of `MRESTORE`. That of `MDUMP` is with the commands that groups execute.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    new CommandFamily<CommandPlanner>(CommandGroup.GENERIC)
                            .write("mrestore", -4, DENYOOM)
                            .keys(new KeySpec.Range(1, -1, 3))
                            .inTransaction(InTransaction.REFUSED)
                            .alsoIn(AclCategory.DANGEROUS)
                            .since(ClusterVersion.V5)
                            .doc("7.2.0", "O(N)", "Replaces keys by their dumps.")
                            .differs("Only in Quorate: see [many keys](#many-keys-at-once).")
                            .runs(call ->
                                    call.server()
                                            .keyTransfer()
                                            .batches()
                                            .planRestore(call.spec(), call.request())));

    /// The room for the reply to `MDUMP`, of which each key has an equal share.
    private static final int DUMPS_BYTES = 4 << 20;

    /// The room for the reply to one key of `MRESTORE`.
    private static final long RESULT_BYTES = 64;

    private static final Reply TOO_LARGE =
            new Reply.Failure(
                    "ERR the keys of this vShard exceed their share of "
                            + DUMPS_BYTES
                            + " bytes: ask for fewer keys, or use DUMP");

    private static final Bytes PXAT = Bytes.utf8("pxat");
    private static final Bytes PEXPIREAT = Bytes.utf8("pexpireat");

    /// The keys of one vShard.
    ///
    /// @param slot that of the first
    /// @param positions among the keys of the request
    private record Part(int slot, List<Integer> positions) {}

    /// `MDUMP key [key …]`.
    Plan planDump(CommandSpec spec, List<Bytes> request) throws RefusedException {
        List<Bytes> keys = keysOf(spec, request);
        Function<Part, CompletableFuture<List<Reply>>> dump =
                part -> {
                    List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(spec.name())));
                    part.positions().forEach(at -> words.add(keys.get(at)));
                    int count = part.positions().size();
                    return route.readWithin(
                                    part.slot(),
                                    new KvQuery.Call(
                                            new DataCall(part.slot(), words, valueBytesMax)),
                                    new ReplyLimit(DUMPS_BYTES / keys.size() * count))
                            .thenApply(reply ->
                                    itemsOf(
                                            reply instanceof Reply.TooLarge ? TOO_LARGE : reply,
                                            count));
                };
        return new Plan.Exclusive(() -> sideBySide(keys, dump), DUMPS_BYTES, true);
    }

    /// `MRESTORE key expiry dump [key expiry dump …]`.
    private Plan planRestore(CommandSpec spec, List<Bytes> request) throws RefusedException {
        if (!route.spansSlots()) {
            throw RefusedException.because("ERR MRESTORE needs the port redis.plain");
        }
        if (request.size() % 3 != 1) {
            throw RefusedException.arity(spec.name());
        }
        List<Bytes> keys = keysOf(spec, request);
        List<List<Step>> steps = new ArrayList<>(keys.size());
        for (int at = 1; at < request.size(); at += 3) {
            steps.add(replacing(request.get(at), request.get(at + 1), request.get(at + 2)));
        }
        return new Plan.Exclusive(
                () ->
                        sideBySide(
                                keys,
                                part ->
                                        restore(
                                                part.slot(),
                                                part.positions().stream()
                                                        .map(steps::get)
                                                        .toList())),
                RESULT_BYTES * keys.size(),
                false);
    }

    private static List<Bytes> keysOf(CommandSpec spec, List<Bytes> request)
            throws RefusedException {
        if (RequestSize.of(request).isLarge()) {
            throw RefusedException.limit(
                    "ERR %s takes at most %d arguments of %d bytes together"
                            .formatted(
                                    spec.name(),
                                    Limits.SMALL_REQUEST_ARGUMENTS_MAX - 1,
                                    Limits.SMALL_REQUEST_BYTES_MAX));
        }
        List<Bytes> keys = spec.keys(request);
        DataRequests.checkLengths(keys);
        return keys;
    }

    /// Dumps of Redis are refused: they are compressed, so many of them could exhaust the memory.
    private List<Step> replacing(Bytes key, Bytes expiry, Bytes dump) throws RefusedException {
        long expiryMillis = Decimal.parse(expiry).orElseThrow(RefusedException::notAnInteger);
        if (expiryMillis <= 0 && expiryMillis != RdbKey.NEVER) {
            throw RefusedException.because(
                    "ERR an expiry is a Unix time in milliseconds, or -1 for none");
        }
        DumpedValue value = DumpedValue.decodeOwn(dump);
        if (value == null) {
            throw DumpedValue.badChecksum();
        }
        boolean expires = expiryMillis != RdbKey.NEVER;
        if (value.type() == DumpedValue.Type.STRING) {
            if (value.arguments().size() != 1) {
                throw DumpedValue.badFormat();
            }
            List<Bytes> set = new ArrayList<>(value.creating(key).getFirst());
            set.addAll(expires ? List.of(PXAT, expiry) : List.of());
            return List.of(KeyTransfer.step(set, valueBytesMax));
        }
        List<Step> steps = new ArrayList<>(3);
        steps.add(new Step.Change(new KvWrite.Delete(List.of(key))));
        for (List<Bytes> command : value.creating(key)) {
            steps.add(KeyTransfer.step(command, valueBytesMax));
        }
        if (expires) {
            steps.add(KeyTransfer.step(List.of(PEXPIREAT, key, expiry), valueBytesMax));
        }
        return List.copyOf(steps);
    }

    /// Writes the keys of one vShard, and returns for each `OK` or its first error.
    private CompletableFuture<List<Reply>> restore(int slot, List<List<Step>> keys) {
        List<Step> steps = keys.stream().flatMap(List::stream).toList();
        return route.write(slot, new KvWrite.Transaction(List.of(), steps))
                .thenApply(reply -> {
                    Iterator<Reply> replies = itemsOf(reply, steps.size()).iterator();
                    return keys.stream().map(own -> resultOf(own, replies)).toList();
                });
    }

    private static Reply resultOf(List<Step> steps, Iterator<Reply> replies) {
        Reply result = Reply.OK;
        for (int i = 0; i < steps.size(); i++) {
            Reply next = replies.next();
            if (next instanceof Reply.AnyError && !(result instanceof Reply.AnyError)) {
                result = next;
            }
        }
        return result;
    }

    /// An error of the whole entry or query is that of each item.
    private static List<Reply> itemsOf(Reply reply, int count) {
        return reply instanceof Reply.Sequence(List<Reply> items)
                ? items
                : Collections.nCopies(count, reply);
    }

    /// Starts the parts of all vShards, and returns their replies in the order of the keys.
    private static CompletableFuture<Reply> sideBySide(
            List<Bytes> keys, Function<Part, CompletableFuture<List<Reply>>> start) {
        Map<Integer, Part> parts = new TreeMap<>();
        for (int at = 0; at < keys.size(); at++) {
            int slot = StepKeys.slotOf(keys.get(at));
            parts.computeIfAbsent(slot / KeySlot.PER_VSHARD, _ -> new Part(slot, new ArrayList<>()))
                    .positions()
                    .add(at);
        }
        Reply[] all = new Reply[keys.size()];
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (Part part : parts.values()) {
            running.add(
                    start.apply(part)
                            .thenAccept(replies -> {
                                for (int i = 0; i < replies.size(); i++) {
                                    all[part.positions().get(i)] = replies.get(i);
                                }
                            }));
        }
        return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new Reply.Sequence(List.of(all)));
    }
}
