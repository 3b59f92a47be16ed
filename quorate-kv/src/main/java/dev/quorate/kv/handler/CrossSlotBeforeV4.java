package dev.quorate.kv.handler;

import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.KvWrite.Step;
import dev.quorate.kv.command.KvWrite.Watched;
import dev.quorate.kv.route.ShardPlan;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.kv.state.DumpedValue;
import dev.quorate.kv.state.StepKeys;
import dev.quorate.listener.client.Plan;
import dev.quorate.listener.request.CommandSpec;
import dev.quorate.listener.request.RefusedException;
import dev.quorate.listener.resp.Decimal;
import dev.quorate.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.Limits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// The commands that the plain port accepts for several slots while a rolling upgrade is below
/// cluster version 4. They are not atomic. Nothing is added here.
final class CrossSlotBeforeV4 {
    private final DataRequests requests;
    private final CommandSpec spec;
    private final List<Bytes> request;
    private final KeyTransfer transfer;

    CrossSlotBeforeV4(DataRequests requests, CommandPlanner.Call call) {
        this.requests = requests;
        this.spec = call.spec();
        this.request = call.request();
        this.transfer = call.server().keyTransfer();
    }

    /// Null for other commands, and for keys of one slot.
    @Nullable Plan plan() throws RefusedException {
        List<Bytes> keys = spec.keys(request);
        DataRequests.checkLengths(keys);
        if (StepKeys.slotsOf(keys).size() < 2) {
            return null;
        }
        return switch (spec.name()) {
            case "del", "unlink", "exists", "touch" -> divided((_, replies) -> sum(replies));
            case "mget" -> divided(CrossSlotBeforeV4::values);
            case "mset" -> divided((_, _) -> Reply.OK);
            case "copy" ->
                    inSteps(() -> copy(keys.getFirst(), keys.getLast(), replacesCopy(request)));
            case "rename" ->
                    inSteps(() -> rename(keys.getFirst(), keys.getLast(), /* replaces= */ true));
            case "renamenx" ->
                    inSteps(() -> rename(keys.getFirst(), keys.getLast(), /* replaces= */ false));
            default -> null;
        };
    }

    private Plan inSteps(Callable<Reply> action) {
        return transfer.blocking(action, Limits.SMALL_ANSWER_BYTES_MAX, /* isRead= */ false);
    }

    /// Makes the reply from those of the parts.
    private interface Join {
        /// Joins the replies.
        ///
        /// @param positions for each part, the numbers of its keys in the request
        Reply of(List<List<Integer>> positions, List<Reply> replies);
    }

    /// Plans a command whose arguments are keys, each with the same number of values.
    private Plan divided(Join join) throws RefusedException {
        int step = spec.keySpec().fixed().step();
        if ((request.size() - 1) % step != 0) {
            throw RefusedException.arity(spec.name());
        }
        List<Bytes> keys = spec.keys(request);
        TreeMap<Integer, List<Integer>> positions = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            int vshard = KeySlot.vshardOf(keys.get(i).toByteArray()).value();
            positions.computeIfAbsent(vshard, _ -> new ArrayList<>()).add(i);
        }
        List<ShardPlan.OnShard> parts = new ArrayList<>();
        for (Map.Entry<Integer, List<Integer>> own : positions.entrySet()) {
            List<Bytes> words = new ArrayList<>(request.subList(0, 1));
            for (int key : own.getValue()) {
                words.addAll(request.subList(1 + key * step, 1 + (key + 1) * step));
            }
            parts.add(ShardPlan.of(own.getKey() * KeySlot.PER_VSHARD, requests.step(spec, words)));
        }
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        return new ShardPlan.Split(
                parts, replies -> join.of(List.copyOf(positions.values()), replies));
    }

    private static Reply sum(List<Reply> replies) {
        long sum = 0;
        for (Reply reply : replies) {
            sum += reply instanceof Reply.Int(long count) ? count : 0;
        }
        return new Reply.Int(sum);
    }

    /// Puts the values of all parts into the order of the request.
    private static Reply values(List<List<Integer>> positions, List<Reply> replies) {
        int count = positions.stream().mapToInt(List::size).sum();
        List<Reply> values = new ArrayList<>(Collections.nCopies(count, Reply.NIL));
        for (int part = 0; part < replies.size(); part++) {
            if (replies.get(part) instanceof Reply.Sequence(List<Reply> own)) {
                for (int i = 0; i < own.size(); i++) {
                    values.set(positions.get(part).get(i), own.get(i));
                }
            }
        }
        return new Reply.Sequence(values);
    }

    /// Reads the options `DB 0` and `REPLACE` of `COPY`.
    private static boolean replacesCopy(List<Bytes> request) throws RefusedException {
        boolean replaces = false;
        for (int i = 3; i < request.size(); i++) {
            String option = CommandSpec.lower(request.get(i));
            if (option.equals("replace")) {
                replaces = true;
            } else if (option.equals("db") && i + 1 < request.size()) {
                i++;
                long database =
                        Decimal.parse(request.get(i)).orElseThrow(RefusedException::notAnInteger);
                if (database != 0) {
                    throw RefusedException.because(
                            "ERR Copying to another database is not allowed in cluster mode");
                }
            } else {
                throw RefusedException.syntax();
            }
        }
        return replaces;
    }

    /// The command that sets the expiry of a key, without the key.
    private List<Bytes> expiryOf(Bytes key) throws RefusedException {
        Reply expires =
                KeyTransfer.succeeded(transfer.ask(key, List.of(Bytes.utf8("pexpiretime"), key)));
        return expires instanceof Reply.Int(long millis) && millis > 0
                ? List.of(Bytes.utf8("pexpireat"), Bytes.utf8(Long.toString(millis)))
                : List.of();
    }

    private Reply copy(Bytes from, Bytes to, boolean replaces) throws RefusedException {
        for (int attempt = 0; attempt < KeyTransfer.ATTEMPTS_MAX; attempt++) {
            Watched before = transfer.watch(from);
            DumpedValue value = transfer.read(from);
            List<Bytes> expiry = expiryOf(from);
            if (value == null) {
                return new Reply.Int(0);
            }
            // value and expiry must be of the same moment
            if (transfer.watch(from).equals(before)) {
                return new Reply.Int(transfer.create(to, value, expiry, replaces) ? 1 : 0);
            }
        }
        throw KeyTransfer.changing(from);
    }

    /// Other clients may see both keys for a moment.
    private Reply rename(Bytes from, Bytes to, boolean replaces) throws RefusedException {
        boolean isCopied = false;
        for (int attempt = 0; attempt < KeyTransfer.ATTEMPTS_MAX; attempt++) {
            Watched before = transfer.watch(from);
            DumpedValue value = transfer.read(from);
            List<Bytes> expiry = expiryOf(from);
            if (value == null) {
                // once it is copied, another client has deleted it
                return isCopied ? renamed(replaces) : new Reply.Failure("ERR no such key");
            }
            if (!transfer.create(to, value, expiry, replaces || isCopied)) {
                return new Reply.Int(0);
            }
            isCopied = true;
            Step delete = new Step.Change(new KvWrite.Delete(List.of(from)));
            if (isDeleted(from, new KvWrite.Transaction(List.of(before), List.of(delete)))) {
                return renamed(replaces);
            }
        }
        throw KeyTransfer.changing(from);
    }

    private static Reply renamed(boolean replaces) {
        return replaces ? Reply.OK : new Reply.Int(1);
    }

    private boolean isDeleted(Bytes from, KvWrite.Transaction delete) throws RefusedException {
        try {
            return transfer.isDone(from, delete);
        } catch (RefusedException refused) {
            throw RefusedException.of(
                    Reply.Unserved.unknown(
                            "the key has its new name, and perhaps also the old one: "
                                    + refused.getMessage()));
        }
    }
}
