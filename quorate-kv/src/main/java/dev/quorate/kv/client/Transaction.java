package dev.quorate.kv.client;

import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.KvWrite.Step;
import dev.quorate.kv.command.KvWrite.Watched;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.route.ShardRoute;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.types.Bytes;
import dev.quorate.types.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The commands of a client between `MULTI` and `EXEC`, and the keys that it watches. All keys must
/// be in one slot, because the transaction is one entry in the log of a group. Changed by the
/// client's event loop only, which waits for the answer to `WATCH`.
public final class Transaction {
    /// Largest total size of the arguments of a transaction.
    private static final long BYTES_MAX = 1 << 20;

    private static final Reply QUEUED = new Reply.Simple("QUEUED");
    private static final int NO_SLOT = -1;

    private final List<Queued> steps = new ArrayList<>();
    private final Map<List<Bytes>, Watched> watched = new LinkedHashMap<>();
    private int slot = NO_SLOT;
    private int watchedSlot = NO_SLOT;

    /// Used if there are only messages.
    private int channelSlot = NO_SLOT;

    private long bytes;
    private long watchedBytes;
    private boolean isOpen;
    private boolean isAborted;

    private record Queued(CommandSpec spec, List<Bytes> request, Step step) {}

    public boolean isOpen() {
        return isOpen;
    }

    /// `MULTI`.
    public Plan begin() throws RefusedException {
        if (isOpen) {
            throw RefusedException.because("ERR MULTI calls can not be nested");
        }
        isOpen = true;
        return new Plan.Answer(Reply.OK);
    }

    /// A command was refused: `EXEC` will execute nothing.
    public void abort() {
        isAborted = true;
        steps.clear();
    }

    /// Adds a command. A message is sent by the group of the keys, whatever its channel.
    public Plan add(CommandSpec spec, List<Bytes> request, Plan command, ClientMemory memory)
            throws RefusedException {
        Plan.OnShard one = onShard(command);
        boolean hasKeys = spec.hasKeys();
        if (hasKeys && slot != NO_SLOT && slot != one.slot()) {
            throw crossSlot();
        }
        bytes += reserve(request, memory, bytes, BYTES_MAX, "the transaction");
        if (!isAborted) {
            steps.add(
                    new Queued(
                            spec,
                            request,
                            switch (one) {
                                case Plan.Write(_, KvWrite write) -> new Step.Change(write);
                                case Plan.Read(_, KvQuery query) -> new Step.Ask(query);
                            }));
        }
        if (hasKeys) {
            slot = one.slot();
        } else {
            channelSlot = one.slot();
        }
        return new Plan.Answer(QUEUED);
    }

    /// Counts a request towards the memory of all clients, until the transaction ends.
    ///
    /// @return its size
    private static long reserve(
            List<Bytes> request, ClientMemory memory, long bytesBefore, long bytesMax, String what)
            throws RefusedException {
        long size = request.stream().mapToLong(Bytes::length).sum();

        if (bytesBefore + size > bytesMax) {
            throw RefusedException.because("ERR " + what + " exceeds " + bytesMax + " bytes");
        }
        if (memory.isShort()) {
            throw RefusedException.because(
                    "ERR there is too little memory for the transaction; try again later");
        }
        memory.adjust(size);
        return size;
    }

    /// A step as a part of the entry in a slot's group. Scripts get the rules that the user has
    /// now.
    private static Step current(Step step, int target, Bytes permissions) {
        return switch (step) {
            case Step.Change(KvWrite.Call(DataCall(_, List<Bytes> words, int max))) ->
                    new Step.Change(new KvWrite.Call(new DataCall(target, words, max)));
            case Step.Change(KvWrite.RunScript(ScriptCall script)) ->
                    new Step.Change(new KvWrite.RunScript(script.with(permissions)));
            case Step.Ask(KvQuery.RunScript(ScriptCall script)) ->
                    new Step.Ask(new KvQuery.RunScript(script.with(permissions)));
            default -> step;
        };
    }

    private static Plan.OnShard onShard(Plan command) throws RefusedException {
        if (command instanceof Plan.OnShard one) {
            return one;
        }
        throw RefusedException.because("ERR this command is not allowed in a transaction");
    }

    /// `EXEC`.
    public Plan execute(ClientSession session, Users users, Bytes permissions, ClientMemory memory)
            throws RefusedException {
        if (!isOpen) {
            throw RefusedException.because("ERR EXEC without MULTI");
        }
        boolean wasAborted = isAborted;
        int keySlot = slot == NO_SLOT ? watchedSlot : slot;
        int target = keySlot == NO_SLOT ? channelSlot : keySlot;
        boolean crosses = watchedSlot != NO_SLOT && slot != NO_SLOT && watchedSlot != slot;
        List<Watched> seen = List.copyOf(watched.values());
        List<Queued> queued = List.copyOf(steps);
        end(memory);
        if (wasAborted) {
            throw RefusedException.because(
                    "EXECABORT Transaction discarded because of previous errors.");
        }
        if (crosses) {
            throw crossSlot();
        }
        return planAllowed(session, users, permissions, target, seen, queued);
    }

    /// Checks the user's rights again. As in Redis, a command that is no longer allowed gets an
    /// error, and the others are executed.
    private static Plan planAllowed(
            ClientSession session,
            Users users,
            Bytes permissions,
            int target,
            List<Watched> seen,
            List<Queued> queued)
            throws RefusedException {

        List<Step> allowed = new ArrayList<>();
        SortedMap<Integer, Reply> denied = new TreeMap<>();
        for (int i = 0; i < queued.size(); i++) {
            Queued call = queued.get(i);
            try {
                users.check(session, call.spec(), call.request());
                allowed.add(current(call.step(), target, permissions));
            } catch (RefusedException refused) {
                denied.put(i, noLongerAllowed(refused));
            }
        }
        if (allowed.isEmpty()) {
            return new Plan.Answer(withErrors(Reply.list(), denied));
        }
        Plan.Write write = new Plan.Write(target, new KvWrite.Transaction(seen, allowed));
        return denied.isEmpty()
                ? write
                : new Plan.Split(List.of(write), replies -> withErrors(replies.getFirst(), denied));
    }

    private static Reply noLongerAllowed(RefusedException refused) throws RefusedException {
        RefusedException.Denial denial = refused.denial();
        String action =
                switch (denial == null ? RefusedException.Reason.AUTH : denial.reason()) {
                    case AUTH -> throw refused;
                    case COMMAND -> "execute the command or subcommand";
                    case KEY -> "touch the specified keys";
                    case CHANNEL -> "access one of the channels used as arguments";
                };
        return new Reply.Failure(
                "NOPERM ACLs rules changed between the moment the transaction was accumulated and"
                    + " the EXEC call. This command is no longer allowed for the following reason:"
                    + " no permission to "
                        + action);
    }

    /// Inserts errors, by position, among the replies of the executed commands.
    private static Reply withErrors(Reply executed, SortedMap<Integer, Reply> errors) {
        if (!(executed instanceof Reply.Sequence(List<Reply> replies))) {
            return executed;
        }
        List<Reply> all = new ArrayList<>(replies);
        errors.forEach(all::add);
        return new Reply.Sequence(all);
    }

    /// `DISCARD`.
    public Plan discard(ClientMemory memory) throws RefusedException {
        if (!isOpen) {
            throw RefusedException.because("ERR DISCARD without MULTI");
        }
        end(memory);
        return new Plan.Answer(Reply.OK);
    }

    /// Forgets everything, also when the client disconnects.
    public void end(ClientMemory memory) {
        memory.release(bytes + watchedBytes);
        watchedBytes = 0;
        bytes = 0;
        steps.clear();
        watched.clear();
        slot = NO_SLOT;
        watchedSlot = NO_SLOT;
        channelSlot = NO_SLOT;
        isOpen = false;
        isAborted = false;
    }

    /// `WATCH`.
    public Plan watch(CommandSpec spec, List<Bytes> request, ShardRoute route, ClientMemory memory)
            throws RefusedException {
        List<Bytes> keys = spec.keys(request);
        int slotOfKeys = DataRequests.slotOf(keys);

        if (isOpen) {
            throw RefusedException.because("ERR WATCH inside MULTI is not allowed");
        }
        if (watchedSlot != NO_SLOT && watchedSlot != slotOfKeys) {
            throw crossSlot();
        }
        // a client may watch the same keys again and again; the first fingerprint counts
        if (watched.containsKey(keys)) {
            return new Plan.Answer(Reply.OK);
        }
        watchedBytes +=
                reserve(
                        request,
                        memory,
                        watchedBytes,
                        Limits.COMMAND_BYTES_MAX,
                        "the list of watched keys");
        watchedSlot = slotOfKeys;
        return new Plan.Exclusive(() -> fingerprint(slotOfKeys, keys, route), 64, true);
    }

    private CompletableFuture<Reply> fingerprint(
            int slotOfKeys, List<Bytes> keys, ShardRoute route) {
        return route.read(slotOfKeys, new KvQuery.Fingerprint(keys), /* allowReplica= */ false)
                .thenApply(reply -> {
                    if (reply instanceof Reply.Bulk(Bytes fingerprint)) {
                        watched.put(keys, new Watched(keys, fingerprint));
                        return Reply.OK;
                    }
                    return reply;
                });
    }

    /// `UNWATCH`.
    public Plan unwatch(ClientMemory memory) {
        end(memory);
        return new Plan.Answer(Reply.OK);
    }

    private static RefusedException crossSlot() {
        return RefusedException.because("CROSSSLOT Keys in request don't hash to the same slot");
    }
}
