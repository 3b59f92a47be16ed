package dev.quorate.internal.kv.route;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Visits all keys of some vShards of one group, page by page. Cancelling the result ends the walk.
public final class PageWalk {
    private final Source source;
    private final Function<KeyPage, @Nullable Reply> visitor;
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    private VShardSet vshards;
    private Bytes from = Bytes.EMPTY;

    /// Requests a page.
    public interface Source {
        /// Requests the keys of these vShards, in the first of them only those from `from` on.
        CompletableFuture<Reply> page(VShardSet vshards, Bytes from);
    }

    private PageWalk(VShardSet vshards, Source source, Function<KeyPage, @Nullable Reply> visitor) {
        this.vshards = vshards;
        this.source = source;
        this.visitor = visitor;
    }

    /// Starts a walk.
    ///
    /// @param visitor receives each page; what it returns, unless null, ends the walk
    /// @return `OK` after the last page, or the first error, or what the visitor returned
    public static CompletableFuture<Reply> start(
            VShardSet vshards, Source source, Function<KeyPage, @Nullable Reply> visitor) {
        PageWalk walk = new PageWalk(vshards, source, visitor);
        walk.advance();
        return walk.result;
    }

    private void advance() {
        while (!result.isDone()) {
            CompletableFuture<Reply> asked = source.page(vshards, from);
            if (!asked.isDone()) {
                var _ =
                        asked.whenComplete((reply, failure) -> {
                            take(reply, failure);
                            advance();
                        });
                return;
            }
            // a loop instead of a call for each page, which could exceed the stack
            var _ = asked.whenComplete(this::take);
        }
    }

    private void take(@Nullable Reply reply, @Nullable Throwable failure) {
        if (reply == null) {
            result.completeExceptionally(
                    failure == null ? new IllegalStateException("no reply") : failure);
            return;
        }
        KeyPage page = KeyPage.of(reply);
        if (page == null) {
            result.complete(reply);
            return;
        }
        Reply end = visitor.apply(page);
        if (end != null || page.next() < 0) {
            result.complete(end == null ? Reply.OK : end);
            return;
        }
        vshards = vshards.from(page.next());
        from = KeyPage.after(page.last());
    }
}
