package dev.quorate.changes;

import java.util.List;

/// Some transactions of a [ChangeFeed].
///
/// @param position after all of them. It also advances while no wanted key changes, so store it for
///   empty pages, too
/// @param isLatest whether the archive had no further changes
public record FeedPage(List<FeedTransaction> transactions, String position, boolean isLatest) {
    /// Copies the list.
    public FeedPage {
        transactions = List.copyOf(transactions);
    }
}
