package dev.quorate.internal.kv.type;

import dev.quorate.types.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys or fields of recent cursors, by a number that the cursor contains. The oldest are
/// forgotten first.
final class Marks {
    private final int bytesMax;
    private final Map<Long, Bytes> marked = new LinkedHashMap<>();
    private int bytes;

    /// @param bytesMax largest total size; the latest one is kept in any case
    Marks(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Nullable Bytes get(long position) {
        return marked.get(position);
    }

    void put(long position, Bytes name) {
        Bytes before = marked.put(position, name);
        bytes += name.length() - (before == null ? 0 : before.length());
        var oldest = marked.entrySet().iterator();
        while (bytes > bytesMax && marked.size() > 1) {
            bytes -= oldest.next().getValue().length();
            oldest.remove();
        }
    }
}
