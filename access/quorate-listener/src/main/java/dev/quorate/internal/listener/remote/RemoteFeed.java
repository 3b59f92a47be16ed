package dev.quorate.internal.listener.remote;

import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedPage;
import dev.quorate.internal.backups.export.ReplicaQueries;
import dev.quorate.internal.backups.feed.ArchiveFeed;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// The change feed of a node, for clients; see [dev.quorate.internal.remote.RemoteCalls].
final class RemoteFeed {
    private static final System.Logger LOG = System.getLogger(RemoteFeed.class.getName());

    private final Scheduler scheduler;
    private final ArchiveFeed feed;

    RemoteFeed(RemoteParts parts) {
        scheduler = parts.node().scheduler();
        feed =
                new ArchiveFeed(
                        parts.zero()::view,
                        new ReplicaQueries(parts.node().groups(), scheduler, parts.node().id()));
    }

    /// See [dev.quorate.changes.ChangeFeed#read].
    CompletableFuture<FeedPage> read(
            String position, Predicate<FeedChange> isWanted, Duration wait) {
        CompletableFuture<FeedPage> page = new CompletableFuture<>();
        scheduler.spawn(() -> {
            try {
                page.complete(feed.read(position, isWanted, wait, page::isDone));
            } catch (IOException | RuntimeException failure) {
                page.completeExceptionally(error(failure));
            }
        });
        return page;
    }

    private static Throwable error(Exception failure) {
        String sentence = PrintableText.line(String.valueOf(failure.getMessage()));
        return switch (failure) {
            case ChangesGoneException _ -> new RemoteError(RemoteError.Code.COMPACTED, sentence);
            case ArchiveFeed.Off _ ->
                    new RemoteError(RemoteError.Code.INVALID, "NO_ARCHIVE " + sentence);
            case IOException _ -> new RemoteError(RemoteError.Code.TRYAGAIN, sentence);
            case IllegalArgumentException _ -> RemoteError.malformed(sentence);
            default -> {
                LOG.log(System.Logger.Level.WARNING, "Reading the change feed has failed", failure);
                yield failure;
            }
        };
    }
}
