package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.SequenceEntries;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The coordination of one start of a node, as a state machine without threads, clocks or I/O.
///
/// Not thread-safe; the consumer of effects must not call back.
public final class Coordinator implements CoordinationMachine {
    /// Time for group 0 to reply to a call that waits for other clients, even if its limit is
    /// shorter. A barrier and a drain may also exceed their limit by this time, to withdraw.
    public static final Duration GRACE = Duration.ofSeconds(2);

    private static final Duration LIMIT_MAX = Duration.ofDays(100 * 365);
    private static final int RELEASES_MAX = 2_000;
    private static final int BLOCKS_UNSWEPT = 64;

    private final long originNanos;
    private final CoordinationContext context;
    private final NodeLockSession session;
    private final RunningCalls calls;
    private final Map<DescriptorId, HeldDescriptor> descriptors = new TreeMap<>();
    private final Map<Long, HeldDescriptor> leases = new TreeMap<>();
    private final Map<String, SequenceAllocator> allocators = new TreeMap<>();
    private final Map<String, SequenceAllocator.Block> blocks = new TreeMap<>();
    private final Map<CoordinationCall.Scope, String> closed =
            new EnumMap<>(CoordinationCall.Scope.class);
    private DescriptorTable checkedDrains = DescriptorTable.EMPTY;
    private Validity checked = Validity.NONE;
    private boolean isStopped;
    private int blocksAfterSweep;

    /// Creates a coordinator that holds nothing.
    ///
    /// @param random for keys and ids that must be unique in the cluster
    public Coordinator(
            NodeBoot self,
            Moment now,
            RandomGenerator random,
            Consumer<CoordinationEffect> effects) {
        originNanos = now.nanos();
        context = new CoordinationContext(self, random, effects);
        calls = new RunningCalls(context);
        session = new NodeLockSession(context, calls::queueChanged);
    }

    /// A limit in nanoseconds, between zero and a value that can be added to any time.
    public static long nanos(Duration limit) {
        return limit.isNegative()
                ? 0
                : (limit.compareTo(LIMIT_MAX) > 0 ? LIMIT_MAX : limit).toNanos();
    }

    @Override
    public void observe(Moment now, long clusterMicros, long latestMicros, MetadataView view) {
        context.observe(
                now.nanos() - originNanos, now.wallMicros(), clusterMicros, latestMicros, view);
    }

    /// Begins a call. One that needs no entry finishes before this method returns.
    ///
    /// @param id positive, and higher than all before
    public void start(long id, CoordinationCall request, Duration limit) {
        PendingCall call = new PendingCall(context, id, request.scope(), nanos(limit));
        String why = closed.get(call.scope);
        if (why != null) {
            call.fail(stopping(why));
            return;
        }
        PendingCall.Steps steps =
                switch (request) {
                    case CoordinationCall.Commit(MetadataEntry entry) ->
                            new CommitSteps(context, call, entry);
                    case CoordinationCall.Lock lock -> ClaimSteps.of(context, session, call, lock);
                    case CoordinationCall.Enlist enlist ->
                            ClaimSteps.of(context, session, call, enlist);
                    case CoordinationCall.AwaitFirst(long holding) -> awaitFirst(call, holding);
                    case CoordinationCall.AwaitBarrier barrier ->
                            new BarrierSteps(context, session, call, barrier);
                    case CoordinationCall.Drain drain -> new DrainSteps(context, call, drain);
                    case CoordinationCall.Hold(DescriptorId descriptor, long version) -> {
                        descriptors
                                .computeIfAbsent(
                                        descriptor,
                                        _ -> new HeldDescriptor(context, descriptor, leases))
                                .hold(call, version);
                        yield call::expire;
                    }
                    case CoordinationCall.Take take -> {
                        allocator(Objects.requireNonNullElse(take.sequence(), ""))
                                .take(call, take.count());
                        yield call::isFinished;
                    }
                    case CoordinationCall.Next(String sequence) -> next(call, sequence);
                    case CoordinationCall.Drop(String sequence) ->
                            new DropSteps(context, call, sequence);
                    case CoordinationCall.Release(long holding) -> release(call, holding);
                    case CoordinationCall.Close _ -> close(call);
                };
        if (!call.isFinished()) {
            calls.add(call, steps);
            context.wake();
        }
    }

    private PendingCall.Steps awaitFirst(PendingCall call, long holding) {
        return new PendingCall.Steps() {
            @Override
            public boolean advance() {
                if (isFirst(holding)) {
                    call.finish(PendingCall.DONE);
                } else if (!isHeld(holding) || context.isDue(call.untilNanos)) {
                    call.finish(PendingCall.MISSED);
                }
                return call.isFinished();
            }

            @Override
            public @Nullable RegistryKey awaitedQueue() {
                RegistryClaim claim = session.held(holding);
                return claim == null ? null : claim.queue();
            }
        };
    }

    private SequenceAllocator allocator(String name) {
        return allocators.computeIfAbsent(name, _ -> new SequenceAllocator(context, session, name));
    }

    /// Forgets the blocks of dropped sequences whenever the number of blocks has doubled.
    private void sweepBlocks() {
        if (blocks.size() > 2 * blocksAfterSweep + BLOCKS_UNSWEPT) {
            blocks.keySet()
                    .removeIf(name ->
                            !allocators.containsKey(name)
                                    && context.view.registry().value(SequenceEntries.keyOf(name))
                                            == null);
            blocksAfterSweep = blocks.size();
        }
    }

    int blockCount() {
        return blocks.size();
    }

    private PendingCall.Steps next(PendingCall call, String sequence) {
        sweepBlocks();
        SequenceAllocator.Block block =
                blocks.computeIfAbsent(sequence, _ -> new SequenceAllocator.Block());
        if (!block.serve(call, context.view)) {
            allocator(sequence).next(call, block);
        }
        return call::isFinished;
    }

    private PendingCall.Steps release(PendingCall call, long holding) {
        HeldDescriptor descriptor = leases.get(holding);
        if (descriptor != null) {
            descriptor.end(holding);
        }
        RegistryClaim claim = session.held(holding);
        if (claim == null) {
            call.finish(PendingCall.DONE);
            return call::isFinished;
        }
        session.end(claim);
        call.mayHaveEffect = true;
        return () -> {
            if (context.view.registry().value(claim.key) == null) {
                call.finish(PendingCall.DONE);
            }
            return call.expire();
        };
    }

    /// Also waits until the calls of the scope have cleaned up.
    private PendingCall.Steps close(PendingCall call) {
        MetadataEntry last = shut(call.scope, "this node is stopping");
        RetriedProposal proposal =
                last == null ? null : new RetriedProposal(context, last, call.untilNanos);
        call.mayHaveEffect = true;
        PendingCall.Steps steps =
                () -> {
                    if ((proposal == null || proposal.advance()) && !calls.hasOthersLike(call)) {
                        call.finish(PendingCall.DONE);
                    }
                    return call.expire();
                };
        if (proposal == null) {
            steps.advance();
        }
        return steps;
    }

    /// @return the entry that releases the scope's holdings in group 0; null if there are none
    private @Nullable MetadataEntry shut(CoordinationCall.Scope scope, String why) {
        closed.put(scope, why);
        calls.fail(scope, stopping(why));
        return switch (scope) {
            case ENTRIES -> null;
            case SESSION -> session.close();
            case LEASES -> {
                // as many as fit into an entry; the others expire
                List<DescriptorId> held =
                        descriptors.keySet().stream().limit(RELEASES_MAX).toList();
                descriptors.values().forEach(HeldDescriptor::close);
                descriptors.clear();
                yield held.isEmpty()
                        ? null
                        : new DescriptorChange.LeaseRelease(
                                context.self.node(), context.self.incarnation(), held);
            }
        };
    }

    private static CallResult.Refused stopping(String why) {
        return new CallResult.Refused(Outcome.Code.STOPPING, Outcome.Retry.LATER, why);
    }

    /// Fails a call now, unless it has finished. What it has begun is withdrawn in the background.
    public void cancel(long id, String why) {
        calls.fail(id, stopping(why));
    }

    /// Ends all calls and holdings, and proposes nothing any more.
    public void stop(String why) {
        for (CoordinationCall.Scope scope : CoordinationCall.Scope.values()) {
            var _ = shut(scope, why);
        }
        isStopped = true;
    }

    @Override
    public void replied(long attempt, Outcome outcome) {
        context.replied(attempt, outcome);
    }

    @Override
    public void advance() {
        context.wakeNanos = Long.MAX_VALUE;
        if (!isStopped) {
            session.advance();
            advanceLeases();
            allocators.values().removeIf(SequenceAllocator::advance);
            calls.advance();
        }
    }

    /// A node may hold thousands of descriptors. All are checked only when a drain changes, and
    /// once a second: drains expire without an entry, and the wall clock may jump.
    private void advanceLeases() {
        if (descriptors.isEmpty()) {
            return;
        }
        boolean checksAll =
                !checked.holds(context) || !context.view.descriptors().hasSameDrains(checkedDrains);
        if (checksAll) {
            checkedDrains = context.view.descriptors();
            checked =
                    new Validity(context.nanos, context.wallMicros)
                            .plus(CoordinationContext.SECOND_NANOS);
            context.wakeAt(checked.nanos());
        }
        descriptors.values().removeIf(descriptor -> descriptor.advance(checksAll));
    }

    @Override
    public long waitNanos() {
        return context.waitNanos();
    }

    /// Whether calls of a scope are accepted.
    public boolean isOpen(CoordinationCall.Scope scope) {
        return !closed.containsKey(scope);
    }

    /// Whether a holding is valid now. Once false, it stays false.
    public boolean isHeld(long holding) {
        HeldDescriptor descriptor = leases.get(holding);
        if (descriptor != null) {
            descriptor.expire(holding);
        }
        return leases.containsKey(holding) || session.held(holding) != null;
    }

    /// How long a lease stays valid unless it is renewed; 0 if it has ended.
    public long leaseNanos(long holding) {
        HeldDescriptor descriptor = isHeld(holding) ? leases.get(holding) : null;
        return descriptor == null ? 0 : descriptor.leftNanos(holding);
    }

    /// Whether a holding is valid now, and the oldest value of its name.
    public boolean isFirst(long holding) {
        RegistryClaim claim = session.held(holding);
        return claim != null && claim.isFirst();
    }
}
