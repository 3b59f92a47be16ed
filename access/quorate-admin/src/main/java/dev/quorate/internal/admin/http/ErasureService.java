package dev.quorate.internal.admin.http;

import static dev.quorate.internal.admin.http.EntitiesService.attempt;

import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.node.EntityErasure;
import dev.quorate.internal.node.NodePurge;
import dev.quorate.node.Quorate;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Erases entities, and purges the files of a node, over HTTP.
public final class ErasureService implements HttpService {
    private final Quorate node;
    private final BiConsumer<String, String> erased;

    /// What one step has erased, or would erase.
    ///
    /// @param items messages and tasks
    /// @param results those of idempotency keys
    /// @param next the vShard at which the pass continues; 1024 at its end
    public record ErasedDocument(long entities, long items, long results, int next) {}

    /// The last purge since the start of a node.
    ///
    /// @param id 0 for none
    /// @param state that of [NodePurge.State], in lower case
    /// @param detail what it waits for, or why it has failed
    public record PurgeDocument(long node, long id, String state, String detail) {}

    /// Serves the node and its cluster.
    ///
    /// @param erased gets the user and the type, before entities are erased
    public ErasureService(Quorate node, BiConsumer<String, String> erased) {
        this.node = node;
        this.erased = erased;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.ENTITIES_ERASE.serve(
                rules,
                (request, body) -> attempt("Cannot erase", () -> erase(request.user(), body)));
        AdminApi.PURGE.serve(
                rules,
                (_, _) ->
                        attempt(
                                "The purge is refused",
                                () -> documentOf(node.internal().purge().start())));
        AdminApi.PURGE_STATUS.serve(rules, () -> documentOf(node.internal().purge().status()));
    }

    private ErasedDocument erase(String user, AdminRequests.ErasureStep which) {
        String type = which.type();
        String text = which.prefix() == null ? which.key() : which.prefix();
        if (text == null || (which.key() != null && (which.prefix() != null || type == null))) {
            throw new IllegalArgumentException(
                    "the request needs \"prefix\", or \"type\" and \"key\"");
        }
        EntityErasure erasure =
                new EntityErasure(
                        node.internal().entityClient(),
                        new ErasedKeys(
                                type == null ? List.of() : List.of(type),
                                text,
                                which.key() == null));

        boolean isDryRun = Boolean.TRUE.equals(which.dryRun());
        if (!isDryRun) {
            erased.accept(user, Objects.requireNonNullElse(type, "*"));
        }
        EntityErasure.Step step =
                erasure.step(Objects.requireNonNullElse(which.from(), 0), isDryRun);
        return new ErasedDocument(
                step.erased().entities(),
                step.erased().items(),
                step.erased().results(),
                step.next());
    }

    private PurgeDocument documentOf(NodePurge.PurgeStatus status) {
        return new PurgeDocument(
                node.view().self().value(),
                status.id(),
                status.state().name().toLowerCase(Locale.ROOT),
                status.detail());
    }
}
