package dev.quorate.app.redisdata;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbReader;
import dev.quorate.types.Bytes;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The first pass over a snapshot, which writes nothing: verifies it, counts its keys, and lists
/// what does not fit.
final class SnapshotSurvey {
    /// With so many keys, about 250 share the log entry or the query of their vShard.
    private static final int BATCH_KEYS = 256_000;

    private static final long BATCH_BYTES = Runtime.getRuntime().maxMemory() / 12;

    private final long nowMillis = System.currentTimeMillis();
    private final Map<Integer, Map<String, Long>> counts = new TreeMap<>();
    private final Findings unfit;
    private long expiredCount;
    private boolean hasUnfit;

    private SnapshotSurvey(Findings unfit) {
        this.unfit = unfit;
    }

    /// Reads the whole snapshot and prints what it contains.
    static SnapshotSurvey of(SnapshotFile snapshot, Findings unfit, PrintWriter out) {
        SnapshotSurvey survey = new SnapshotSurvey(unfit);
        RdbReader end = snapshot.read(out, "Checking", keys -> keys.forEach(survey::add));
        for (String library : end.functionLibraries()) {
            unfit.add("function library \"" + KeyProblem.shown(Bytes.utf8(library)) + "\"");
        }
        survey.print(out);
        if (!end.modules().isEmpty()) {
            out.println(
                    "Note: data of modules outside of keys, such as search indexes, is not"
                            + " imported: "
                            + String.join(", ", end.modules()));
        }
        if (end.isAofBase()) {
            out.println(
                    "Note: this is the base of an append-only file (AOF), and lacks the changes"
                            + " after it; "
                            + SnapshotFile.REMEDY
                            + ".");
        }
        if (!end.hasChecksum()) {
            out.println("Note: the snapshot has no checksum, so damage may go unnoticed.");
        }
        out.flush();
        return survey;
    }

    private void add(RdbKey key) {
        KeyProblem problem = KeyFit.problem(key);
        if (key.isExpiredAt(nowMillis)) {
            expiredCount++;
        } else if (problem != null) {
            unfit.add(problem);
            hasUnfit = true;
        } else {
            counts.computeIfAbsent(key.database(), _ -> new TreeMap<>())
                    .merge(key.value().type(), 1L, Long::sum);
        }
    }

    private void print(PrintWriter out) {
        counts.forEach((database, types) ->
                out.printf(
                        "Database %d: %,d keys (%s).%n",
                        database,
                        types.values().stream().mapToLong(Long::longValue).sum(),
                        types.entrySet().stream()
                                .map(one -> "%s %,d".formatted(one.getKey(), one.getValue()))
                                .collect(Collectors.joining(", "))));
        if (expiredCount > 0) {
            out.printf("Expired, and left out: %,d keys.%n", expiredCount);
        }
    }

    /// The databases with keys to import.
    Set<Integer> databases() {
        return counts.keySet();
    }

    /// Reads the snapshot again, and passes on the keys that are imported: the same each time. If
    /// all keys fit, they are not examined again; the file's checksum still is.
    void forImported(
            SnapshotFile snapshot, PrintWriter out, String phase, Consumer<List<RdbKey>> batches) {
        var _ =
                snapshot.read(
                        out,
                        new SnapshotFile.Pass(phase, BATCH_KEYS, BATCH_BYTES, hasUnfit),
                        batch -> batches.accept(imported(batch)));
    }

    private List<RdbKey> imported(List<RdbKey> keys) {
        return keys.stream()
                .filter(key -> !key.isExpiredAt(nowMillis))
                .filter(key -> !hasUnfit || KeyFit.problem(key) == null)
                .toList();
    }
}
