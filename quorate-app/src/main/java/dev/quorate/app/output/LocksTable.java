package dev.quorate.app.output;

import dev.quorate.internal.admin.http.LocksService.ListedClaim;
import dev.quorate.internal.admin.http.LocksService.ListedTimedLock;
import dev.quorate.internal.admin.http.LocksService.LocksDocument;
import dev.quorate.internal.types.PrintableText;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Formats a [LocksDocument] as text. Users choose the names, so each stays on its line.
public final class LocksTable {
    private LocksTable() {}

    /// The lines, each ended by a newline.
    public static String of(LocksDocument all) {
        String text =
                section(
                                "Claims",
                                all.claimCount(),
                                List.of(
                                        "KIND",
                                        "NAME",
                                        "STATE",
                                        "TOKEN",
                                        "OWNER",
                                        "REMAINING",
                                        "VALUE"),
                                all.claims().stream().map(LocksTable::cells).toList())
                        + section(
                                "Timed locks",
                                all.timedLockCount(),
                                List.of("NAME", "TOKEN", "USER", "HOLDER", "REMAINING"),
                                all.timedLocks().stream().map(LocksTable::cells).toList());
        return (text.isEmpty() ? "There is no lock, candidate or announcement.\n" : text)
                + "Sessions of clients: "
                + all.sessionCount()
                + "\n";
    }

    private static List<String> cells(ListedClaim one) {
        return List.of(
                one.kind(),
                one.name(),
                one.state(),
                Long.toString(one.token()),
                one.owner(),
                one.remainingMillis() + " ms",
                one.value().isEmpty() ? "-" : one.value());
    }

    private static List<String> cells(ListedTimedLock one) {
        return List.of(
                one.name(),
                Long.toString(one.token()),
                Objects.requireNonNullElse(one.user(), "-"),
                one.holder(),
                one.remainingMillis() + " ms");
    }

    private static String section(
            String title, int count, List<String> header, List<List<String>> rows) {
        if (count == 0) {
            return "";
        }
        return title
                + ": "
                + count
                + (rows.size() < count ? "; the first " + rows.size() + "\n" : "\n")
                + SecurityTables.table(
                        Stream.concat(Stream.of(header), rows.stream())
                                .map(row -> row.stream().map(PrintableText::line).toList())
                                .toList())
                + "\n";
    }
}
