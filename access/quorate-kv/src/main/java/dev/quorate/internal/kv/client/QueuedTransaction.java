package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.KvWrite.Watched;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.client.TransactionQueue;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The commands of a client between `MULTI` and `EXEC`, and the keys that it watches. With keys of
/// one slot it is one log entry; others need [ShardRoute#spansSlots]. Changed by the client's event
/// loop only, which waits for the answer to `WATCH`.
public final class QueuedTransaction implements TransactionQueue {
    /// Largest size of the arguments of a transaction on a node that runs no transactions across
    /// groups.
    private static final long SHORT_BYTES_MAX = 1 << 20;

    /// Memory of a queued argument beside its bytes.
    private static final int ARGUMENT_BYTES = 128;

    /// The reply to a command within a transaction.
    public static final Reply QUEUED = new Reply.Simple("QUEUED");

    private static final int NO_SLOT = -1;

    private final List<Queued> steps = new ArrayList<>();

    /// Plans that replace those of some steps, by position.
    private final Map<Integer, CompletableFuture<Plan>> replacements = new HashMap<>();

    private WatchedVersions watched = new WatchedVersions();
    private int slot = NO_SLOT;
    private int watchedSlot = NO_SLOT;

    /// Used if there are only messages, or scripts without keys.
    private int channelSlot = NO_SLOT;

    private RequestSize size = RequestSize.NONE;
    private RequestSize executed = RequestSize.NONE;

    private RequestSize watchedSize = RequestSize.NONE;
    private boolean isOpen;
    private boolean isAborted;

    /// The database at `MULTI`, to which the client returns unless it executes the transaction.
    private Database before = Database.FIRST;

    /// @param plan on a shard, or with a known reply
    private record Queued(
            CommandSpec spec, List<Bytes> request, Plan plan, UnaryOperator<Reply> mapping) {}

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    /// `MULTI`.
    public Plan begin(StoreConnectionContext session) throws RefusedException {
        if (isOpen) {
            throw RefusedException.because("ERR MULTI calls can not be nested");
        }
        isOpen = true;
        before = session.database();
        return new Plan.Answer(Reply.OK);
    }

    /// A command with this name was refused. If it was a `WATCH`, the next `EXEC` replies nil,
    /// since clients that pipeline do not look at the error.
    @Override
    public void refused(Bytes name) {
        if (!isOpen && isNamed(name, "watch")) {
            watched.expect();
        }
    }

    @Override
    public void abort() {
        isAborted = true;
        steps.clear();
        size = RequestSize.NONE;
    }

    @Override
    public long memoryBytes(RequestSize further) {
        RequestSize all = size.plus(watchedSize).plus(further);
        return all.bytes() + ARGUMENT_BYTES * all.arguments();
    }

    @Override
    public boolean keeps(Bytes name) {
        return isOpen
                ? !isNamed(name, "exec") && !isNamed(name, "discard")
                : isNamed(name, "watch");
    }

    private static boolean isNamed(Bytes name, String command) {
        return name.length() == command.length() && CommandSpec.lower(name).equals(command);
    }

    /// Adds a command. A message is sent by the group of the keys, whatever its channel.
    public Plan add(
            StoreConnectionContext session,
            CommandSpec spec,
            List<Bytes> request,
            Plan command,
            ShardRoute route)
            throws RefusedException {
        Queued queued = new Queued(spec, request, command, session.takeReplyMapping());
        if (!isAborted) {
            count(request, route);
            steps.add(queued);
        }
        if (command instanceof Plan.Answer) {
            return new Plan.Answer(QUEUED);
        }
        ShardPlan.OnShard one = onShard(command);
        boolean spansSlots = route.spansSlots();
        boolean hasKeys = spansSlots ? !spec.keys(request).isEmpty() : spec.hasKeys();
        if (!spansSlots && hasKeys && slot != NO_SLOT && slot != one.slot()) {
            throw crossSlot();
        }
        if (hasKeys) {
            slot = slot == NO_SLOT ? one.slot() : slot;
        } else {
            channelSlot = one.slot();
        }
        return new Plan.Answer(QUEUED);
    }

    private void count(List<Bytes> request, ShardRoute route) throws RefusedException {
        size = size.plus(RequestSize.of(request));
        if (!route.hasLargeRequests()) {
            requireAtMost(size, SHORT_BYTES_MAX, "the transaction");
            return;
        }
        if (size.bytes() > Limits.REQUEST_BYTES_MAX
                || size.arguments() > Limits.REQUEST_ARGUMENTS_MAX) {
            throw RefusedException.because(
                    "ERR the transaction exceeds %d bytes or %d arguments"
                            .formatted(Limits.REQUEST_BYTES_MAX, Limits.REQUEST_ARGUMENTS_MAX));
        }
        size.requireMemory();
    }

    @Override
    public RequestSize takeExecuted() {
        RequestSize taken = executed;
        executed = RequestSize.NONE;
        return taken;
    }

    /// Lets any thread replace the plan of the last command by another one for the same slot.
    /// Unless that is done before `EXEC`, the transaction is aborted.
    public CompletableFuture<Plan> replaceLast() {
        CompletableFuture<Plan> plan = new CompletableFuture<>();
        replacements.put(steps.size() - 1, plan);
        return plan;
    }

    private void applyReplacements() {
        replacements.forEach((position, plan) -> {
            if (isAborted || !plan.isDone()) {
                abort();
            } else {
                Queued old = steps.get(position);
                steps.set(
                        position,
                        new Queued(old.spec(), old.request(), plan.join(), old.mapping()));
            }
        });
    }

    private static void requireAtMost(RequestSize size, long bytesMax, String what)
            throws RefusedException {
        if (size.bytes() > bytesMax) {
            throw RefusedException.because("ERR " + what + " exceeds " + bytesMax + " bytes");
        }
    }

    /// A step as a part of the entry in a slot's group. Scripts get the rules that the user has
    /// now.
    private static Step current(Step step, int target, AccessRules rules) {
        return switch (step) {
            case Step.Change(KvWrite.Call(DataCall(_, List<Bytes> words, int max))) ->
                    new Step.Change(new KvWrite.Call(new DataCall(target, words, max)));
            case Step.Change(KvWrite.RunScript(ScriptCall script)) ->
                    new Step.Change(
                            new KvWrite.RunScript(
                                    script.with(target, Bytes.utf8(rules.permissions()))));
            case Step.Ask(KvQuery.RunScript(ScriptCall script)) ->
                    new Step.Ask(
                            new KvQuery.RunScript(
                                    script.with(target, Bytes.utf8(rules.permissions()))));
            default -> step;
        };
    }

    private static ShardPlan.OnShard onShard(Plan command) throws RefusedException {
        if (command instanceof ShardPlan.OnShard one) {
            return one;
        }
        throw RefusedException.because("ERR this command is not allowed in a transaction");
    }

    /// `EXEC`.
    public Plan execute(
            StoreConnectionContext session, Users users, AccessRules rules, ShardRoute route)
            throws RefusedException {
        if (!isOpen) {
            throw RefusedException.because("ERR EXEC without MULTI");
        }
        applyReplacements();
        boolean wasAborted = isAborted;
        int keySlot = slot == NO_SLOT ? watchedSlot : slot;
        int target = keySlot == NO_SLOT ? channelSlot : keySlot;
        boolean crosses = watchedSlot != NO_SLOT && slot != NO_SLOT && watchedSlot != slot;
        List<Watched> seen = watched.all();
        boolean isGuarded = watched.isComplete();
        List<Queued> queued = List.copyOf(steps);
        executed = wasAborted ? RequestSize.NONE : size;
        end();
        if (wasAborted) {
            session.select(before);
            throw RefusedException.because(
                    "EXECABORT Transaction discarded because of previous errors.");
        }
        if (crosses && !route.spansSlots()) {
            throw crossSlot();
        }
        if (!isGuarded) {
            session.select(before);
            Reply moved = target == NO_SLOT ? null : route.redirection(target);
            return new Plan.Answer(moved == null ? new Reply.NoSequence() : moved);
        }
        session.mapReply(reply -> mapped(reply, queued));
        return planAllowed(session, users, rules, route, target, seen, queued);
    }

    private static Reply mapped(Reply executed, List<Queued> queued) {
        return executed instanceof Reply.Sequence(List<Reply> replies)
                ? new Reply.Sequence(
                        IntStream.range(0, replies.size())
                                .mapToObj(i -> queued.get(i).mapping().apply(replies.get(i)))
                                .toList())
                : executed;
    }

    /// Checks the user's rights again. As in Redis, a command that is no longer allowed gets an
    /// error, and the others are executed.
    private static Plan planAllowed(
            StoreConnectionContext session,
            Users users,
            AccessRules rules,
            ShardRoute route,
            int target,
            List<Watched> seen,
            List<Queued> queued)
            throws RefusedException {

        boolean spansSlots = route.spansSlots();
        List<Step> allowed = new ArrayList<>();
        SortedMap<Integer, Reply> known = new TreeMap<>();
        for (int i = 0; i < queued.size(); i++) {
            Queued call = queued.get(i);
            try {
                users.check(session, call.spec(), call.request());
            } catch (RefusedException refused) {
                known.put(i, noLongerAllowed(refused));
                continue;
            }
            if (call.plan() instanceof Plan.Answer(Reply reply)) {
                known.put(i, reply);
                continue;
            }
            try {
                if (spansSlots) {
                    rules.checkPatterns(call.spec(), call.request());
                }
                allowed.add(current(onShard(call.plan()).step(), target, rules));
            } catch (RefusedException refused) {
                known.put(i, refused.reply());
            }
        }
        if (allowed.isEmpty() && seen.isEmpty()) {
            return new Plan.Answer(withKnown(Reply.list(), known));
        }
        Step all = new Step.Change(new KvWrite.Transaction(seen, allowed));
        ShardPlan.OnShard write =
                spansSlots ? ShardPlan.overAnySlots(target, all) : ShardPlan.of(target, all);
        return known.isEmpty()
                ? write
                : new ShardPlan.Mapped(write, reply -> withKnown(reply, known));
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

    /// Inserts replies, by position, among the replies of the executed commands.
    private static Reply withKnown(Reply executed, SortedMap<Integer, Reply> known) {
        if (!(executed instanceof Reply.Sequence(List<Reply> replies))) {
            return executed;
        }
        List<Reply> all = new ArrayList<>(replies);
        known.forEach(all::add);
        return new Reply.Sequence(all);
    }

    /// `DISCARD`.
    public Plan discard(StoreConnectionContext session) throws RefusedException {
        if (!isOpen) {
            throw RefusedException.because("ERR DISCARD without MULTI");
        }
        session.select(before);
        end();
        return new Plan.Answer(Reply.OK);
    }

    /// Forgets everything, also when the client disconnects.
    public void end() {
        watchedSize = RequestSize.NONE;
        size = RequestSize.NONE;
        steps.clear();
        replacements.clear();
        if (watchedSlot != NO_SLOT || !watched.isComplete()) {
            watched = new WatchedVersions();
        }
        slot = NO_SLOT;
        watchedSlot = NO_SLOT;
        channelSlot = NO_SLOT;
        isOpen = false;
        isAborted = false;
    }

    /// `WATCH`.
    public Plan watch(CommandSpec spec, List<Bytes> request, ShardRoute route)
            throws RefusedException {
        List<Bytes> keys = spec.keys(request);
        boolean spansSlots = route.spansSlots();
        DataRequests.checkLengths(keys);
        int slotOfKeys = DataRequests.slotOf(spansSlots ? keys.subList(0, 1) : keys);

        if (isOpen) {
            throw RefusedException.because("ERR WATCH inside MULTI is not allowed");
        }
        if (!spansSlots && watchedSlot != NO_SLOT && watchedSlot != slotOfKeys) {
            throw crossSlot();
        }
        RequestSize asked = RequestSize.of(request);
        if (asked.isLarge()) {
            throw RefusedException.because(
                    "ERR WATCH takes at most %d keys of %d bytes together"
                            .formatted(
                                    Limits.SMALL_REQUEST_ARGUMENTS_MAX - 1,
                                    Limits.SMALL_REQUEST_BYTES_MAX));
        }
        // a client may watch the same keys again and again; the first version counts
        if (watched.includes(keys)) {
            return new Plan.Answer(Reply.OK);
        }
        requireAtMost(
                watchedSize.plus(asked), Limits.COMMAND_BYTES_MAX, "the list of watched keys");
        watchedSize = watchedSize.plus(asked);
        watchedSlot = slotOfKeys;
        WatchedVersions versions = watched;
        versions.expect();
        return new Plan.Exclusive(() -> versions.add(keys, route), 64, true);
    }

    /// `UNWATCH`. Within a transaction it comes too late to have an effect.
    public Plan unwatch() {
        if (!isOpen) {
            end();
        }
        return new Plan.Answer(Reply.OK);
    }

    private static RefusedException crossSlot() {
        return RefusedException.because("CROSSSLOT Keys in request don't hash to the same slot");
    }
}
