package dev.quorate.kv.client;

import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.kv.request.AccessRules;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.transaction.SlotRequest;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rights that a request had when it was planned. They are checked again whenever it goes on
/// after a wait: for data, for memory, for earlier commands or for a leader.
///
/// @param revision of the users at that time
/// @param earlier what else the request needs, such as the commands of an `EXEC`
public record Permit(
        Users users,
        long revision,
        String user,
        CommandSpec spec,
        List<Bytes> request,
        @Nullable Permit earlier) {

    /// Whether no user was changed since, which is the usual case.
    private boolean isCurrent() {
        return revision == users.revision();
    }

    /// The error if a right was revoked since; otherwise null.
    public @Nullable Reply refusal() {
        if (isCurrent()) {
            return null;
        }
        AccessRules now = users.find(user);
        if (now == null) {
            return Users.notLoggedIn().reply();
        }
        try {
            for (Permit one = this; one != null; one = one.earlier) {
                users.check(user, one.spec, one.request);
                now.checkPatterns(one.spec, one.request);
            }
            return null;
        } catch (RefusedException refused) {
            return refused.reply();
        }
    }

    /// A plan whose scripts have the present rights of the user.
    public Plan.OnShard current(Plan.OnShard plan) {
        if (isCurrent()) {
            return plan;
        }
        AccessRules now = Objects.requireNonNullElse(users.find(user), AccessRules.NOTHING);
        KvWrite.Step step = with(Bytes.utf8(now.permissions()), plan.step());
        return plan instanceof Plan.Across(SlotRequest across)
                ? new Plan.Across(new SlotRequest(across.slot(), across.slots(), step))
                : Plan.of(plan.slot(), step);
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
