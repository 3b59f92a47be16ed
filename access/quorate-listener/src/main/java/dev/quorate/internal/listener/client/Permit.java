package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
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
    public boolean isCurrent() {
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
}
