package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.ScanOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The factory of a node that hosts entities, as the node's clients need it. It is implemented in
/// `quorate-entities`, so that other nodes need no storage engine. Thread-safe.
public interface EntityHost extends StateMachineFactory, AutoCloseable {
    /// Why such a node refuses the calls of a service.
    String NO_SERVICES =
            "this node hosts entities, and no services: send the messages of a ServiceAdapter";

    /// A factory that gets its storage from the node that starts with it.
    interface Unopened {
        /// The factory for one run of a node, which closes it.
        EntityHost openFor(QuorateConfig config);

        /// Whether the node hosts nothing beside entities.
        default boolean hasOnlyEntities() {
            return false;
        }
    }

    /// A transaction's private copy of entities.
    interface Copy extends Workspace {
        /// Locks an entity, and executes a message on its copy.
        ///
        /// @param written receives the version of the type that each changed entity needs
        /// @throws dev.quorate.api.UnknownCommand if this program is too old for the entity
        EntityResult execute(EntityRequest.Call call, IntConsumer written);

        /// The result that a transaction has kept under an idempotency key; null for none, and
        /// empty if it is erased.
        @Nullable Bytes keptResult(String scope, String idempotencyKey);

        /// Keeps such a result with the commit, for a day.
        ///
        /// @throws RejectedException if the disk has no room for it
        void keepResult(String scope, EntityRequest.Once once, Bytes result);
    }

    /// Runs transactions within one group on this node's leaders, each as one effect (rule G2).
    interface Leaders {
        /// Whether this node seems to lead one group with all these slots, and may join them in an
        /// effect.
        boolean leads(SlotSet slots);

        /// Makes one attempt. After a rejection, the transaction must take locks instead. The
        /// future completes on the reactor, so nothing that depends on it may block.
        ///
        /// @param body runs on the group's lane, perhaps several times; returns the result, or null
        ///   to reject the attempt
        CompletableFuture<Outcome> submit(
                EffectRequest request, Function<Copy, @Nullable Bytes> body, Duration limit);
    }

    /// What a leader needs of a transaction beside its body.
    ///
    /// @param key the first one
    /// @param declared the slots that it expects to use
    /// @param id under which the group keeps the result; null for none
    /// @param caller see [EntityRequest.Caller#id]
    record EffectRequest(String key, SlotSet declared, @Nullable SessionKey id, long caller) {}

    /// Null if all transactions take locks.
    @Nullable Leaders leaders();

    /// The hosted types by name.
    Map<String, EntityType> types();

    /// The tasks that this node has registered.
    Tasks tasks();

    /// The names of the types that this program has given up on purpose.
    Set<String> retired();

    /// Whether the replicas from which the last run has taken samples have opened.
    boolean hasAllSamples();

    /// How this program reads the node's samples differently than the last one (rule V5).
    ///
    /// @param hasRun whether it has run in the cluster before
    List<String> differencesInSamples(boolean hasRun);

    /// Passes the node's side to the handlers.
    void runIn(HandlerContext context);

    /// Starts to deliver messages and to run tasks; once.
    ///
    /// @return null if this host has no outboxes
    @Nullable OutboxHost startOutbox(ServedCluster cluster, ClientNode node, GroupZero zero);

    /// The handlers that hang, the timers that fail, and the outboxes.
    HandlerReport report();

    /// Lists the keys of a type that need not be hosted, each with an empty value.
    ScanOperation<?, String, Map.Entry<String, Bytes>> keys();

    /// Lists the keys of a type whose timers fail, each with an encoded
    /// [dev.quorate.internal.entity.wire.TimerFailure].
    ScanOperation<?, String, Map.Entry<String, Bytes>> failedTimers();

    /// Lists the results that a type keeps: the key of the entity, and the idempotency key in
    /// UTF-8.
    ScanOperation<?, String, Map.Entry<String, Bytes>> keptResults();

    /// Lists the stored values of a hosted type.
    GatherOperation<?, EntityPage.Selection, EntityPage> pages();

    /// Finds what an erasure must remove.
    GatherOperation<?, ErasedKeys.Search, ErasedKeys.Found> erasable();

    /// Lets a replica drop what it keeps of erased entities beside its rows (rule V12). That begins
    /// with an entry, and advances with each later one.
    ///
    /// @return gives what it waits for, on any thread
    Supplier<PurgeWait> purgeReplica(GroupId group, long index);

    /// Rewrites the files of the rows without those that were removed. It blocks.
    void purgeStorage();

    /// The query with which a transaction first reads an entity.
    SlotBytes fetching(String type, String key);

    /// The first query of a transaction for [Copy#keptResult].
    SlotBytes fetchingResult(String scope, String idempotencyKey);

    /// Creates the copy for a run.
    ///
    /// @param code receives the failures of timers
    Copy copy(SlotAccess access, UserCode code);

    /// Asks all entities of a type the read in an encoded call, and lists each key with its encoded
    /// result.
    ScanOperation<?, Bytes, Map.Entry<String, Bytes>> scan();

    /// The sizes in the replicas of this node, by type.
    SortedMap<String, EntitySize> sizes();

    /// Sums up the sizes of all groups; the request is ignored.
    GatherOperation<?, Long, SortedMap<String, EntitySize>> sizesOfGroups();

    /// Converts a piece of a backup of services, which this node adapts, to rows.
    Bytes rowsOf(Bytes piece);

    @Override
    void close();
}
