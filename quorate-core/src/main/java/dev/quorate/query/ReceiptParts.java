package dev.quorate.query;

import java.util.AbstractList;
import java.util.List;

/// The parts of a [Receipt], with what is known about its query. A released record cannot get
/// further components.
final class ReceiptParts extends AbstractList<Receipt.Part> {
    final List<TableScan> scans;
    final boolean tookLocks;
    private final List<Receipt.Part> parts;

    ReceiptParts(List<Receipt.Part> parts, List<TableScan> scans, boolean tookLocks) {
        this.parts = List.copyOf(parts);
        this.scans = List.copyOf(scans);
        this.tookLocks = tookLocks;
    }

    @Override
    public Receipt.Part get(int index) {
        return parts.get(index);
    }

    @Override
    public int size() {
        return parts.size();
    }
}
