package dev.quorate.changes;

import java.time.Duration;

/// The changes of a cluster, from its archive: whole transactions, in the order of log time, a
/// second or two after their commit. The cluster keeps nothing about a reader. Thread-safe.
///
/// ```java
/// String position = stored == null ? ChangeFeed.ALL : stored;
/// while (true) {
///     FeedPage page = feed.read(position, Duration.ofSeconds(30));
///     page.transactions().forEach(index::apply);
///     position = page.position(); // store it after the changes, or together with them
/// }
/// ```
public interface ChangeFeed {
    /// The position of a reader that wants only later changes.
    String NOW = "now";

    /// The position of a reader that first wants all present keys. It gets those of the latest
    /// backup, and then all later changes.
    String ALL = "all";

    /// Reads some transactions after a position. A page may be empty although there are more.
    ///
    /// @param position [#NOW], [#ALL], or one from an earlier page or transaction
    /// @param wait how long to wait while there are none
    /// @throws ChangesGoneException if the changes after the position are not in the archive
    FeedPage read(String position, Duration wait);
}
