package dev.quorate.internal.node.call.body;

import dev.quorate.api.NotYet;
import dev.quorate.api.Outcome;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.node.memory.ServiceBudget;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.service.WorkingKey;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.Unicode;
import dev.quorate.message.Message;
import dev.quorate.node.RejectedException;
import dev.quorate.node.ServiceFullException;
import dev.quorate.node.Transaction;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [Transaction] of one run of one body.
final class OpenTransaction implements Transaction {
    private final ClientNode node;
    private final KeyWorkspace workspace;
    private final Set<String> usedServices;
    private final BodyScope scope;
    private @Nullable SlotChecks checks;

    /// @param usedServices receives the names of those that the body uses
    OpenTransaction(
            ClientNode node, KeyWorkspace workspace, Set<String> usedServices, SlotSet declared) {
        this.node = node;
        this.workspace = workspace;
        this.usedServices = usedServices;
        scope = new BodyScope(node.versions());
        scope.locks(declared);
    }

    <R extends @Nullable Object> R run(Function<Transaction, R> body) {
        return scope.run(() -> {
            R result = body.apply(this);
            if (checks != null) {
                checks.checkCommands();
            }
            return result;
        });
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> A write(
            Service<C, Q, A> service, String key, C command) {
        return use(
                service,
                key,
                copy -> {
                    int version = service.commands().versionOf(command);
                    scope.requireActive(service, version, /* isWrite= */ true);

                    int field = DataVersion.of(version);
                    return apply(
                            service.name(),
                            copy,
                            ServiceRequests.verified(
                                    DataVersion.codec(service.commands(), field), command),
                            field);
                });
    }

    @Override
    public void write(byte[] key, byte[] command) {
        requireOwnMachine();
        if (command.length == 0) {
            throw new IllegalArgumentException("a command must not be empty");
        }
        Bytes own = Bytes.copyOf(command);
        workspace.buffer(KeySlot.of(key), own);
        if (checks != null) {
            checks.add(KeySlot.of(key), own);
        }
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
            Service<C, Q, A> service, String key, Q query) {
        return use(
                service,
                key,
                copy -> copy.query(ExactCodec.of(service.queries()).encodeRequest(query)));
    }

    @Override
    public byte[] query(byte[] key, byte[] query) {
        requireOwnMachine();
        Bytes own = Bytes.copyOf(query);
        Outcome.Rejected reserved = GroupQuery.refusalOfReserved(own);
        if (reserved != null) {
            throw new RejectedException(reserved);
        }
        int slot = KeySlot.of(key);
        return (checks == null ? workspace.access().read(slot, own) : checks.read(slot, own))
                .toByteArray();
    }

    @Override
    public <R extends @Nullable Object> R ask(Entity<?> type, String key, Message<R> message) {
        scope.requireInside();
        EntityCall<R> call = EntityCall.of(node.machines(), type, key, message, null);
        scope.requireActive(type.name(), call.request().version(), call.handler().isWrite());
        usedServices.add(type.name());
        scope.locks(key);
        EntityResult result;
        try {
            // the replicas store these rows without running the handler
            result =
                    workspace
                            .entitiesOf(Objects.requireNonNull(node.entities()), node.code())
                            .execute(
                                    call.request(),
                                    version ->
                                            scope.requireActive(
                                                    type.name(), version, /* isWrite= */ true));
            if (result instanceof EntityResult.Value) {
                return call.reply(result);
            }
        } catch (UnknownCommand unsupported) {
            throw scope.abort(
                    BodyScope.rejection(
                            Outcome.Code.UNSUPPORTED, String.valueOf(unsupported.getMessage())));
        } catch (Throwable failure) {
            // the copy may have a part of the write, so the body must not continue
            throw scope.abort(
                    failure instanceof RuntimeException unchecked
                            ? unchecked
                            : new CompletionException(failure));
        }
        return call.reply(result);
    }

    private Bytes apply(String service, WorkingKey copy, Bytes command, int field) {
        ServiceBudget.Excess excess = node.excess().apply(service);
        if (excess == null || copy.freesMemory(command)) {
            return workspace.apply(copy, command, field);
        }
        long before = copy.encodedBytes();
        Bytes answer = workspace.apply(copy, command, field);
        if (copy.encodedBytes() > before) {
            throw scope.abort(new ServiceFullException(service, excess.node()));
        }
        return answer;
    }

    /// Values pass their codecs both ways, so the body shares no object with the state.
    private <C, Q extends @Nullable Object, A extends @Nullable Object> A use(
            Service<C, Q, A> service, String key, Function<WorkingKey, Bytes> request) {
        scope.requireInside();
        Unicode.require(key, "a key");
        if (node.entities() != null) {
            throw new IllegalStateException(EntityHost.NO_SERVICES);
        }
        if (!service.isTransactional()) {
            throw new IllegalArgumentException(
                    service
                            + " cannot be used in a transaction: its state must implement"
                            + " TransactionalState");
        }
        scope.requireActive(service, 1, /* isWrite= */ false);
        usedServices.add(service.name());
        scope.locks(key);
        Bytes answer;
        try {
            answer = request.apply(workspace.copyOf(service, key, node.code()));
        } catch (CommandRefused refused) {
            throw BodyScope.refusal(refused);
        } catch (NotYet _) {
            throw new IllegalStateException(
                    service
                            + " threw NotYet, but a locked key cannot change: wait with a plain"
                            + " read before the transaction");
        } catch (UnknownCommand unsupported) {
            throw scope.abort(
                    BodyScope.rejection(
                            Outcome.Code.UNSUPPORTED, String.valueOf(unsupported.getMessage())));
        } catch (UnloadableState broken) {
            throw scope.abort(broken);
        }
        try {
            return service.answers().decode(answer);
        } catch (Throwable failure) {
            // the command is applied, so the body must not continue
            throw scope.abort(
                    failure instanceof RuntimeException unchecked
                            ? unchecked
                            : new CompletionException(failure));
        }
    }

    private void requireOwnMachine() {
        scope.requireInside();
        if (node.entities() != null) {
            throw new IllegalStateException("this node hosts entities: use ask, instead of bytes");
        }
        if (node.machines() instanceof Services) {
            throw new IllegalStateException(
                    "this node hosts services: pass the service to read and write, instead of"
                            + " bytes");
        }
        if (checks == null
                && ClusterFeature.ALL_VSHARDS_CHECKED.isIn(node.clusterVersion().getAsInt())) {
            checks = new SlotChecks(workspace.access());
        }
    }
}
