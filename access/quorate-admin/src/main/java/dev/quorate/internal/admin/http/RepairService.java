package dev.quorate.internal.admin.http;

import static dev.quorate.internal.admin.http.EntitiesService.attempt;

import dev.quorate.internal.entity.ExactJson;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.PatchResult;
import dev.quorate.internal.node.EntityRepairs;
import dev.quorate.node.Quorate;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Lists and patches an application's entities over HTTP.
public final class RepairService implements HttpService {
    /// The size of a request's body.
    public static final int REQUEST_BYTES_MAX = AdminServer.REQUEST_BYTES_MAX;

    private static final int PAGE_ENTITIES = 2_000;

    private final Quorate node;
    private final BiConsumer<String, String> patched;

    /// Some entities. A page may be empty before the end.
    ///
    /// @param fields of the type's values
    /// @param last the key after which the next page begins; null at the end
    /// @param percent of the vShards that are done
    public record PageDocument(
            List<String> fields, List<ListedEntity> entities, @Nullable String last, int percent) {}

    /// One entity.
    ///
    /// @param json its value; as text, so that numbers keep all their digits
    public record ListedEntity(String key, String revision, String json) {}

    /// The results of patches, in their order.
    public record PatchesDocument(List<PatchedEntity> entities) {}

    /// What a patch has done, or would do.
    ///
    /// @param status `patched`, `unchanged`, `conflict`, `missing`, `invalid` or `failed`
    /// @param revision that a dry run has found
    /// @param details the differences of a dry run, or the cause of a failure
    public record PatchedEntity(String key, String status, String revision, List<String> details) {}

    /// Serves the entities of the node's cluster.
    ///
    /// @param patched gets the user and the type, before entities change
    public RepairService(Quorate node, BiConsumer<String, String> patched) {
        this.node = node;
        this.patched = patched;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.ENTITIES_LIST.serve(
                rules, (_, body) -> attempt("The entities cannot be listed", () -> list(body)));
        AdminApi.ENTITIES_PATCH.serve(
                rules,
                (request, body) ->
                        attempt("The patch is refused", () -> patch(request.user(), body)));
    }

    private EntityRepairs repairsOf(@Nullable String type) {
        return new EntityRepairs(node.internal().entityClient(), required(type, "type"));
    }

    private static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw new IllegalArgumentException("the request needs \"" + field + "\"");
        }
        return value;
    }

    private PageDocument list(AdminRequests.EntityListing which) {
        EntityRepairs repairs = repairsOf(which.type());
        String after = which.after();
        EntityPage page =
                repairs.list(
                        Objects.requireNonNullElse(which.prefix(), ""),
                        Objects.requireNonNullElse(which.where(), List.<String>of()).stream()
                                .map(one -> required(one, "where"))
                                .toList(),
                        after == null ? null : EntityPage.Cursor.of(after),
                        PAGE_ENTITIES);
        EntityPage.Cursor last = page.last();
        return new PageDocument(
                repairs.fields(),
                page.entities().stream()
                        .map(one ->
                                new ListedEntity(
                                        one.key(),
                                        PatchResult.revisionOf(one.value()),
                                        ExactJson.ofStored(one.value()).toString()))
                        .toList(),
                last == null ? null : last.key().toUtf8(),
                last == null ? 100 : 100 * last.vshard() / VShardId.COUNT);
    }

    private PatchesDocument patch(String user, AdminRequests.EntityPatches which) {
        EntityRepairs repairs = repairsOf(which.type());
        Optional.ofNullable(which.patch()).ifPresent(repairs::requireFields);
        List<EntityRepairs.Edit> edits =
                required(which.entities(), "entities").stream()
                        .map(one -> editOf(required(one, "entities"), which.patch()))
                        .toList();
        boolean isDryRun = Boolean.TRUE.equals(which.dryRun());
        if (!isDryRun) {
            patched.accept(user, required(which.type(), "type"));
        }
        List<PatchResult> results = isDryRun ? repairs.plan(edits) : repairs.apply(edits);
        return new PatchesDocument(
                IntStream.range(0, edits.size())
                        .mapToObj(i ->
                                new PatchedEntity(
                                        edits.get(i).key(),
                                        results.get(i).status().name().toLowerCase(Locale.ROOT),
                                        results.get(i).revision(),
                                        results.get(i).details()))
                        .toList());
    }

    private static EntityRepairs.Edit editOf(
            AdminRequests.EntityPatch one, @Nullable String shared) {
        return new EntityRepairs.Edit(
                required(one.key(), "key"),
                Objects.requireNonNullElse(one.revision(), ""),
                required(one.patch() == null ? shared : one.patch(), "patch"));
    }
}
