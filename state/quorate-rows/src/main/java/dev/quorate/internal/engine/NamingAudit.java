package dev.quorate.internal.engine;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares rows before and after some commands, to find an engine that does not name what it
/// changes (rule H5). Moves and the archive would lose such changes.
///
/// It checks all commands after the engine is opened, and then ever fewer, so that it reads one row
/// for every sixteen. One lane owns it.
final class NamingAudit {
    private static final int CREDIT_PER_ROW = 16;
    private static final int FIRST_ROWS = 50_000;

    /// What one comparison reads at most.
    private static final int ROWS_MAX = 1_000;

    /// A seek costs as much as so many rows, and a row as much as so many bytes.
    private static final int SEEK_ROWS = 4;

    private static final int ROW_BYTES = 1 << 10;

    private final RowSource engine;
    private final RowLayout layout;
    private final List<Engine.Range> ranges = new ArrayList<>();
    private final Map<Bytes, Long> before = new TreeMap<>();
    private final Set<Bytes> named = new HashSet<>();
    private long credit = (long) FIRST_ROWS * CREDIT_PER_ROW;
    private int left;

    NamingAudit(RowSource engine, RowLayout layout) {
        this.engine = engine;
        this.layout = layout;
    }

    /// A command with these vShards begins.
    void begin(List<VShardId> vshards) {
        if (++credit <= 0) {
            return;
        }
        left = ROWS_MAX;
        for (int i = 0; i < vshards.size() && left > 0; i++) {
            Bytes from = layout.start(vshards.get(i).value());
            Bytes[] to = {layout.start(vshards.get(i).value() + 1)};
            left -= SEEK_ROWS;
            engine.scan(
                    from,
                    to[0],
                    (row, value) -> {
                        before.put(row, Hash64.of(value));
                        left -= 1 + value.length() / ROW_BYTES;
                        to[0] = left > 0 ? to[0] : RowOrder.after(row);
                        return left > 0;
                    });
            ranges.add(new Engine.Range(from, to[0]));
        }
        credit -= 2L * CREDIT_PER_ROW * (ROWS_MAX - left);
    }

    /// Whether the present command is checked.
    boolean isOn() {
        return !ranges.isEmpty();
    }

    void named(Bytes row) {
        if (isOn()) {
            named.add(row);
        }
    }

    /// The command has ended.
    ///
    /// @return a row that it has changed and not named; null if none is known
    @Nullable Bytes end() {
        if (!isOn()) {
            return null;
        }
        List<Bytes> changed = new ArrayList<>();
        for (Engine.Range range : ranges.stream().distinct().toList()) {
            engine.scan(
                    range.from(),
                    range.to(),
                    (row, value) -> {
                        if (!Objects.equals(before.remove(row), Hash64.of(value))) {
                            changed.add(row);
                        }
                        return true;
                    });
        }
        changed.addAll(before.keySet());
        changed.removeIf(named::contains);
        ranges.clear();
        before.clear();
        named.clear();
        return changed.isEmpty() ? null : changed.getFirst();
    }
}
