package dev.quorate.admin;

import dev.quorate.api.Outcome;
import dev.quorate.internal.admin.http.ActionResult;
import dev.quorate.internal.admin.http.AdminRoutes;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Executes operators' requests of the admin interface on a running node.
final class AdminActions implements AdminRoutes.OperatorActions {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final Quorate quorate;

    AdminActions(Quorate quorate) {
        this.quorate = quorate;
    }

    @Override
    public ActionResult transfer(long group, @Nullable Long target) {
        NodeId wanted = target == null ? null : new NodeId(target);
        Outcome outcome = quorate.group(new GroupId(group)).transfer(wanted, LIMIT).join();
        return switch (outcome) {
            case Outcome.Applied _ -> ActionResult.done("another node leads group " + group);
            case Outcome.Rejected refused ->
                    ActionResult.refused(refused.code().name(), refused.sentence());
            case Outcome.Unknown(String sentence) -> ActionResult.unknown(sentence);
        };
    }
}
