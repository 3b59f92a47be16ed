package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.listener.client.Permit;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives the scripts of a waiting request the rights that their user has now.
final class ScriptRights {
    private ScriptRights() {}

    /// A plan whose scripts have the present rights of the user.
    static ShardPlan.OnShard current(@Nullable Permit permit, ShardPlan.OnShard plan) {
        if (permit == null || permit.isCurrent()) {
            return plan;
        }
        AccessRules now =
                Objects.requireNonNullElse(permit.users().find(permit.user()), AccessRules.NOTHING);
        KvWrite.Step step = with(Bytes.utf8(now.permissions()), plan.step());
        return plan instanceof ShardPlan.Across(SlotRequest across)
                ? new ShardPlan.Across(new SlotRequest(across.slot(), across.slots(), step))
                : ShardPlan.of(plan.slot(), step);
    }

    private static KvWrite.Step with(Bytes permissions, KvWrite.Step step) {
        return switch (step) {
            case KvWrite.Step.Change(KvWrite.RunScript(ScriptCall script)) ->
                    new KvWrite.Step.Change(
                            new KvWrite.RunScript(script.with(script.slot(), permissions)));
            case KvWrite.Step.Ask(KvQuery.RunScript(ScriptCall script)) ->
                    new KvWrite.Step.Ask(
                            new KvQuery.RunScript(script.with(script.slot(), permissions)));
            case KvWrite.Step.Change(KvWrite.Transaction all) ->
                    new KvWrite.Step.Change(
                            new KvWrite.Transaction(
                                    all.watched(),
                                    all.steps().stream()
                                            .map(one -> with(permissions, one))
                                            .toList()));
            default -> step;
        };
    }
}
