package dev.quorate.internal.node.directory;

import dev.quorate.internal.core.BootHistory;
import dev.quorate.internal.core.BootHistory.Boot;
import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.types.JournalPosition;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The node's current and earlier starts, from which peers detect a restored or copied directory
/// ([BootHistory]).
///
/// @param bootEpoch number of the current start
record BootLog(long bootEpoch, Lineage lineage) {
    private static final String MAGIC = "QRLIVES1";

    /// Adds a new start.
    ///
    /// @param end end of the journal as the previous start left it
    BootLog next(long epoch, long nonce, JournalPosition end) {
        List<Boot> earlier = new ArrayList<>();
        earlier.add(new Boot(bootEpoch, lineage.nonce(), end));
        earlier.addAll(lineage.earlier());
        int kept = Math.min(earlier.size(), BootHistory.EARLIER_MAX);
        return new BootLog(epoch, new Lineage(nonce, earlier.subList(0, kept)));
    }

    /// Replaces the file durably and atomically.
    void save(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(bootEpoch);
        out.writeLong(lineage.nonce());
        out.writeInt(lineage.earlier().size());
        for (Boot life : lineage.earlier()) {
            out.writeLong(life.bootEpoch());
            out.writeLong(life.nonce());
            out.writeLong(life.journal().segment());
            out.writeLong(life.journal().offset());
        }
        CheckedFile.write(file, MAGIC, bytes.toByteArray());
    }

    /// Adds a new start to those in the file, or to none if there is no file.
    ///
    /// @throws StartRefused if the file was not written by [#save]
    static BootLog begin(Path file, long epoch, long nonce, JournalPosition end) {
        return Files.exists(file)
                ? load(file).next(epoch, nonce, end)
                : new BootLog(epoch, new Lineage(nonce, List.of()));
    }

    private static BootLog load(Path file) {
        return CheckedFile.parse(
                file,
                CheckedFile.read(file, MAGIC),
                in -> {
                    long epoch = in.readLong();
                    long nonce = in.readLong();
                    int count = in.readInt();
                    List<Boot> earlier = new ArrayList<>();
                    for (int i = 0; i < count; i++) {
                        earlier.add(
                                new Boot(
                                        in.readLong(),
                                        in.readLong(),
                                        new JournalPosition(in.readLong(), in.readLong())));
                    }
                    return new BootLog(epoch, new Lineage(nonce, earlier));
                });
    }
}
