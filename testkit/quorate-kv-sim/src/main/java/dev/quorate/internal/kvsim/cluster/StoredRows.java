package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.types.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Summary of the rows in a snapshot of the store; see `docs/formats/kv-snapshot.md`.
///
/// @param hash of all rows but the status, whose index depends on how a replica got its state
/// @param userRows number of rows that hold keys, elements, expiry times or marks for clean-up
public record StoredRows(long hash, int userRows) {
    private static final int HEADER_BYTES = 5;
    private static final int STATUS = 0;
    private static final int WATCHED = 2;
    private static final int ENTITY_SIZE = 4;
    private static final int REMEMBERED = 3;
    private static final int ELEMENT = 4;
    private static final int STAMP_AT = 3;

    public static StoredRows of(StateMachine machine) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (StateMachine.Checkpoint state = machine.checkpoint()) {
            state.writeTo(all::write);
        }
        return of(Bytes.wrap(all.toByteArray()));
    }

    public static StoredRows of(Bytes snapshot) {
        ByteBuffer in = snapshot.asBuffer().order(ByteOrder.LITTLE_ENDIAN).position(HEADER_BYTES);
        long hash = 0;
        int userRows = 0;
        for (int keyBytes = in.getInt(); keyBytes > 0; keyBytes = in.getInt()) {
            Bytes row = Bytes.read(in, keyBytes + in.getInt());
            if (row.at(0) == REMEMBERED
                    && StateOwner.isOne(Bytes.read(row.asBuffer().position(1), keyBytes - 1))) {
                continue; // each replica has its own
            }
            if (row.at(0) != STATUS
                    || (keyBytes > 1 && (row.at(1) == WATCHED || row.at(1) == ENTITY_SIZE))) {
                hash = hash * 1_000_003 + row.hashCode();
                userRows += row.at(0) == REMEMBERED || row.at(0) == STATUS || isScript(row) ? 0 : 1;
            }
        }
        return new StoredRows(hash, userRows);
    }

    /// Scripts are elements with the timestamps 0 and 1. They outlive all keys.
    private static boolean isScript(Bytes row) {
        return row.at(0) == ELEMENT && row.asBuffer().getLong(STAMP_AT) >>> 1 == 0;
    }
}
