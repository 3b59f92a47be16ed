package dev.quorate.internal.entity.wire;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Chooses items of outboxes for an operator. A part that is null admits all.
///
/// @param type of the senders
/// @param key of the sender
/// @param what the simple name of the class of a task or message
/// @param error a part of the last error, in any letter case
/// @param onlyFailing whether they must fail, or wait for an operator
/// @param onlyAside whether they must be kept aside
public record OutboxFilter(
        @Nullable String type,
        @Nullable String key,
        @Nullable String what,
        @Nullable String error,
        boolean onlyFailing,
        boolean onlyAside) {
    /// Whether an item passes.
    public boolean matches(OutboxItem item) {
        return (type == null || type.equals(item.type()))
                && (key == null || key.equals(item.key()))
                && (what == null || what.equals(item.what()))
                && (error == null
                        || item.error()
                                .toLowerCase(Locale.ROOT)
                                .contains(error.toLowerCase(Locale.ROOT)))
                && (!onlyFailing || !item.error().isEmpty())
                && (!onlyAside || item.isAside());
    }
}
