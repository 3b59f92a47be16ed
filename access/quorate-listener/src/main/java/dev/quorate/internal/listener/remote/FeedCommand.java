package dev.quorate.internal.listener.remote;

import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;

/// Parses `Q.FEED`, and encodes its reply.
final class FeedCommand {
    private FeedCommand() {}

    static RemoteCommand parse(RemoteFeed feed, CallerRights caller, RemoteArguments arguments) {
        String position = arguments.text("the position");
        FeedFilter chosen = FeedFilter.EVERYTHING;
        Duration limit = RemoteArguments.TIMEOUT;
        boolean wantsKeys = false;
        while (arguments.hasMore()) {
            String option = arguments.option("KEYS", "ENTITIES", "TIMEOUT", "JSONKEYS");
            if (option.equals("JSONKEYS")) {
                wantsKeys = true;
            } else if (option.equals("TIMEOUT")) {
                limit = arguments.timeout(0);
            } else if (chosen.equals(FeedFilter.EVERYTHING)) {
                chosen =
                        new FeedFilter(
                                FeedFilter.Scope.valueOf(option),
                                FeedBytes.of(
                                        arguments.bytes("the value of " + option).toByteArray()));
            } else {
                throw RemoteError.malformed("the feed takes KEYS or ENTITIES, not both");
            }
        }
        FeedFilter filter = chosen;
        Duration wait = limit;
        boolean hasKeys = wantsKeys;
        if (filter.scope() == FeedFilter.Scope.KEYS && !caller.mayFollowKeys()) {
            throw new RemoteError(
                    RemoteError.Code.NOPERM,
                    "this user may not follow Redis keys: that needs +@read");
        }
        return new RemoteCommand(
                RemoteCommand.Effect.READ,
                /* waits= */ true,
                caller,
                () ->
                        RemoteReplies.of(
                                feed.read(
                                        position,
                                        change ->
                                                filter.accepts(change) && caller.mayFollow(change),
                                        wait),
                                page -> page(page, hasKeys)));
    }

    private static Reply page(FeedPage page, boolean hasKeys) {
        return Reply.list(
                Reply.text(page.position()),
                RemoteReplies.flag(page.isLatest()),
                all(page.transactions(), one -> transaction(one, hasKeys)));
    }

    private static Reply transaction(FeedTransaction one, boolean hasKeys) {
        return Reply.list(
                Reply.text(one.position()),
                micros(one.time()),
                RemoteReplies.flag(one.isSnapshot()),
                all(one.changes(), change -> change(change, hasKeys)));
    }

    private static Reply change(FeedChange one, boolean hasKeys) {
        return Reply.list(
                Reply.text(one.entity()),
                new Reply.Int(one.database()),
                bulk(one.key()),
                Reply.text(one.type()),
                one.value() == null ? Reply.NIL : bulk(one.value()),
                one.expires() == null ? Reply.NIL : micros(one.expires()),
                all(one.parts(), part -> part(part, hasKeys)));
    }

    private static Reply part(FeedChange.Part one, boolean hasKeys) {
        return Reply.list(
                Reply.text(one.name()),
                Reply.text(one.id()),
                new Reply.Int(one.size()),
                all(one.elements(), element -> element(element, hasKeys)));
    }

    private static Reply element(FeedChange.Element one, boolean hasKeys) {
        Reply values = all(one.values(), FeedCommand::bulk);
        String key = one.key();
        return hasKeys && key != null
                ? Reply.list(bulk(one.name()), values, Reply.text(key))
                : Reply.list(bulk(one.name()), values);
    }

    private static <T> Reply all(List<T> items, Function<T, Reply> encode) {
        return new Reply.Sequence(items.stream().map(encode).toList());
    }

    private static Reply bulk(FeedBytes content) {
        return new Reply.Bulk(Bytes.wrap(content.toByteArray()));
    }

    private static Reply micros(Instant time) {
        return new Reply.Int(ChronoUnit.MICROS.between(Instant.EPOCH, time));
    }
}
