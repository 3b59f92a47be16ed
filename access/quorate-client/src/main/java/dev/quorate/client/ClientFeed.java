package dev.quorate.client;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.resp.RespValue;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/// The change feed through `Q.FEED`.
record ClientFeed(ClientCalls calls, FeedFilter filter) implements ChangeFeed {
    /// One attempt waits no longer, so that a node that is cut off leaves time for another one.
    private static final long WAIT_MILLIS_MAX = 2_000;

    ClientFeed {
        if (!filter.name().isText()) {
            throw new IllegalArgumentException("a client's prefix must be UTF-8");
        }
    }

    @Override
    public FeedPage read(String position, Duration wait) {
        long beganNanos = System.nanoTime();
        long waitMillis = TimeUnit.MILLISECONDS.convert(wait);
        FeedPage page = readOnce(position, waitMillis);
        while (page.transactions().isEmpty() && page.isLatest()) {
            long leftMillis =
                    waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
            if (leftMillis <= 0) {
                break;
            }
            page = readOnce(page.position(), leftMillis);
        }
        return page;
    }

    private FeedPage readOnce(String position, long waitMillis) {
        long millis =
                Math.max(
                        0,
                        Math.min(
                                waitMillis,
                                Math.min(WAIT_MILLIS_MAX, calls.deadline().toMillis() / 2)));
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "Q.FEED",
                                ClientCalls.requireText(position),
                                "TIMEOUT",
                                Long.toString(millis)));
        if (filter.scope() != FeedFilter.Scope.EVERYTHING) {
            words.addAll(List.of(filter.scope().name(), filter.name().toString()));
        }
        try {
            RespValue page = call(words);
            return new FeedPage(
                    all(page.at(2), ClientFeed::transaction),
                    page.at(0).text(),
                    page.at(1).number() == 1);
        } catch (CallRejectedException refused) {
            if (refused.code().equals("COMPACTED")) {
                throw new ChangesGoneException(
                        String.valueOf(refused.getMessage()).replaceFirst("COMPACTED ", ""));
            }
            throw refused;
        }
    }

    private RespValue call(List<String> words) {
        return calls.call(
                new ClientCommand(
                        ClientCommand.Kind.WAIT,
                        null,
                        Stream.concat(words.stream(), Stream.of("JSONKEYS")).toList()));
    }

    private static FeedChange.Element element(RespValue one) {
        FeedChange.Element element =
                new FeedChange.Element(one.at(0).bytes(), all(one.at(1), RespValue::bytes));
        return one.items().size() > 2 ? element.withKey(one.at(2).text()) : element;
    }

    private static FeedTransaction transaction(RespValue one) {
        return new FeedTransaction(
                one.at(0).text(),
                time(one.at(1)),
                one.at(2).number() == 1,
                all(one.at(3), ClientFeed::change));
    }

    private static FeedChange change(RespValue one) {
        return new FeedChange(
                one.at(0).text(),
                (int) one.at(1).number(),
                one.at(2).bytes(),
                one.at(3).text(),
                one.at(4) instanceof RespValue.Nil ? null : one.at(4).bytes(),
                one.at(5) instanceof RespValue.Nil ? null : time(one.at(5)),
                all(one.at(6), ClientFeed::part));
    }

    private static FeedChange.Part part(RespValue one) {
        return new FeedChange.Part(
                one.at(0).text(),
                one.at(1).text(),
                one.at(2).number(),
                all(one.at(3), ClientFeed::element));
    }

    private static <T> List<T> all(RespValue items, Function<RespValue, T> decode) {
        return items.items().stream().map(decode).toList();
    }

    private static Instant time(RespValue micros) {
        return Instant.EPOCH.plus(micros.number(), ChronoUnit.MICROS);
    }
}
