package dev.quorate.internal.admin.http;

import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.node.Quorate;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The locks, elections and announcements of nodes and clients over HTTP.
public final class LocksService implements HttpService {
    private static final int LISTED_MAX = 1_000;
    private static final int VALUE_LENGTH_MAX = 256;
    private static final List<String> KINDS =
            List.of(ClientClaim.LOCK, QueuedClaim.ELECTION, QueuedClaim.SERVICE);

    private final Quorate node;

    /// The claims and timed locks, as the node that replies has applied them. Each list has the
    /// first 1,000 by name, and the counts include all.
    ///
    /// @param sessionCount the sessions of all clients
    public record LocksDocument(
            int sessionCount,
            int claimCount,
            int timedLockCount,
            List<ListedClaim> claims,
            List<ListedTimedLock> timedLocks) {}

    /// One place in a queue.
    ///
    /// @param kind `lock`, `election` or `service`
    /// @param state `holds`, `leads`, `waits` or `announced`
    /// @param owner a node such as `n2`, or a user and its session, such as `shop#17`
    /// @param value its first 256 characters
    /// @param remainingMillis until the owner's session ends without a renewal
    public record ListedClaim(
            String kind,
            String name,
            String state,
            long token,
            String owner,
            String value,
            long remainingMillis) {}

    /// A timed lock that is held.
    ///
    /// @param user null if a node has taken it
    public record ListedTimedLock(
            String name, long token, @Nullable String user, String holder, long remainingMillis) {}

    /// Serves the locks of the node's cluster.
    public LocksService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.LOCKS.handle(
                rules,
                (request, response) ->
                        ChangeHandler.send(
                                response,
                                HttpResponseStatus.OK,
                                marked(
                                        list(
                                                node.metadata().view(),
                                                BackupCut.of(node).nowMicros(),
                                                request.parameter("name").orElse("")))));
    }

    /// Names and values are chosen by applications, often from their keys.
    private static LocksDocument marked(LocksDocument all) {
        return new LocksDocument(
                all.sessionCount(),
                all.claimCount(),
                all.timedLockCount(),
                all.claims().stream().map(LocksService::marked).toList(),
                all.timedLocks().stream().map(LocksService::marked).toList());
    }

    private static ListedClaim marked(ListedClaim one) {
        return new ListedClaim(
                one.kind(),
                RedactableText.mark(one.name()),
                one.state(),
                one.token(),
                one.owner(),
                RedactableText.mark(one.value()),
                one.remainingMillis());
    }

    private static ListedTimedLock marked(ListedTimedLock one) {
        return new ListedTimedLock(
                RedactableText.mark(one.name()),
                one.token(),
                one.user(),
                RedactableText.mark(one.holder()),
                one.remainingMillis());
    }

    /// The document for a view.
    ///
    /// @param name empty for all
    public static LocksDocument list(MetadataView view, long estimateMicros, String name) {
        long nowMicros = Math.max(estimateMicros, view.stampMicros());
        Predicate<String> isAsked = one -> name.isEmpty() || name.equals(one);
        RegistryTable registry = view.registry();
        Set<RegistryKey> queues = new TreeSet<>();
        registry.clients().claims().forEach(claim -> queues.add(claim.queue()));
        for (String kind : KINDS) {
            registry.valuesOf(kind)
                    .forEach(value -> queues.add(new RegistryKey(kind, value.key().name(), "")));
        }
        List<ListedClaim> claims = new ArrayList<>();
        for (RegistryKey key : queues) {
            if (isAsked.test(key.name())) {
                List<QueuedClaim> queue = QueuedClaim.queue(registry, key.kind(), key.name());
                long timedToken = QueuedClaim.timedToken(view, key.kind(), key.name());
                for (int place = 0; place < queue.size(); place++) {
                    QueuedClaim claim = queue.get(place);
                    claims.add(
                            listed(
                                    key,
                                    place == 0 && claim.token() < timedToken,
                                    claim,
                                    nowMicros));
                }
            }
        }
        List<ListedTimedLock> timed =
                registry.clients().holds().stream()
                        .filter(hold -> hold.isHeld(nowMicros) && isAsked.test(hold.name()))
                        .map(hold -> listed(hold, nowMicros))
                        .toList();
        return new LocksDocument(
                registry.clients().usage().sessions(),
                claims.size(),
                timed.size(),
                claims.stream().limit(LISTED_MAX).toList(),
                timed.stream().limit(LISTED_MAX).toList());
    }

    private static ListedClaim listed(
            RegistryKey key, boolean isFirst, QueuedClaim claim, long nowMicros) {
        String state =
                switch (key.kind()) {
                    case QueuedClaim.SERVICE -> "announced";
                    case QueuedClaim.ELECTION -> isFirst ? "leads" : "waits";
                    default -> isFirst ? "holds" : "waits";
                };
        String value = claim.value().toUtf8();
        if (value.codePointCount(0, value.length()) > VALUE_LENGTH_MAX) {
            value = value.substring(0, value.offsetByCodePoints(0, VALUE_LENGTH_MAX));
        }
        return new ListedClaim(
                key.kind(),
                key.name(),
                state,
                claim.token(),
                claim.owner(),
                value,
                Math.max(0, claim.expiresAtMicros() - nowMicros) / 1_000);
    }

    private static ListedTimedLock listed(TimedHold hold, long nowMicros) {
        return new ListedTimedLock(
                hold.name(),
                hold.token(),
                hold.user().isEmpty() ? null : hold.user(),
                hold.holder(),
                (hold.endsAtMicros() - nowMicros) / 1_000);
    }
}
