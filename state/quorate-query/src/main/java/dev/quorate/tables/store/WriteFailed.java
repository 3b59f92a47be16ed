package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.List;

/// Some parts of a write to several vShards have failed. All other keys were written.
public final class WriteFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Keys that were sent together.
    ///
    /// @param outcome a [Outcome.Rejected] if none was written, a [Outcome.Unknown] if all or none
    ///   were
    public record Part(VShardId vshard, List<String> keys, Outcome outcome) {}

    private final transient List<Part> parts;

    WriteFailed(List<Part> parts) {
        super(describe(parts));
        this.parts = List.copyOf(parts);
    }

    private static String describe(List<Part> parts) {
        Part first = parts.getFirst();
        String cause =
                first.outcome() instanceof Outcome.Unknown(String message)
                        ? "it may have been written: " + message
                        : ((Outcome.Rejected) first.outcome()).sentence();
        List<String> tags =
                parts.stream()
                        .flatMap(part -> part.keys().stream())
                        .map(TableWrite::tagOf)
                        .distinct()
                        .limit(5)
                        .toList();
        return "the write has failed in %s%s; in %s: %s"
                .formatted(
                        VShardSet.of(parts.stream().map(Part::vshard).toList()),
                        tags.isEmpty() ? "" : ", for " + tags,
                        first.vshard(),
                        cause);
    }

    /// The failed parts.
    public List<Part> parts() {
        return parts;
    }
}
