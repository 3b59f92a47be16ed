package dev.quorate.internal.metadata.codec;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// The fields of the catalog's history in the state. Tags are never changed or reused.
final class CatalogFields {
    private CatalogFields() {}

    static FieldWriter writeAudited(FieldWriter to, MetadataEntry.CatalogDdlAudited e) {
        return to.bytes(1, e.payload())
                .text(2, e.author().userId())
                .text(3, e.author().userName())
                .text(4, e.author().statement());
    }

    static MetadataEntry.CatalogDdlAudited readAudited(FieldReader from) {
        Bytes payload = from.bytes(1);
        var author = new CatalogChange.Author(from.text(2), from.text(3), from.text(4));
        return new MetadataEntry.CatalogDdlAudited(payload, author, from.unknown());
    }

    static FieldWriter writeOnce(FieldWriter to, CatalogEntry.Once e) {
        return to.numbers(1, new long[] {e.id().high(), e.id().low()})
                .entries(2, List.of(e.entry()));
    }

    static CatalogEntry.Once readOnce(FieldReader from) {
        long[] id = from.numbers(1);
        List<MetadataEntry> entries = from.entries(2);
        if (id.length != 2 || entries.size() != 1) {
            throw from.malformed("one id and one entry are expected");
        }
        return new CatalogEntry.Once(
                new RequestId(id[0], id[1]), entries.getFirst(), from.unknown());
    }

    static FieldWriter history(CatalogHistory history) {
        List<byte[]> entries = new ArrayList<>();
        for (CommittedEntry entry : history.entriesAfter(0)) {
            entries.add(
                    new FieldWriter()
                            .number(1, entry.index())
                            .number(2, entry.stampMicros())
                            .bytes(3, entry.data())
                            .toByteArray());
        }
        long[] proposals =
                history.proposals().stream()
                        .flatMapToLong(id -> LongStream.of(id.high(), id.low()))
                        .toArray();
        return new FieldWriter()
                .number(1, history.begins())
                .bytes(2, history.checkpoint())
                .sequence(3, entries)
                .numbers(4, proposals)
                .number(5, history.gap());
    }

    static CatalogHistory readHistory(ByteBuffer encoded) {
        FieldReader from = new FieldReader("catalog", encoded);
        long begins = from.number(1);
        Bytes checkpoint = from.bytes(2);
        CatalogHistory history =
                CatalogHistory.checked(
                                CatalogHistory.EMPTY,
                                new CatalogEntry.Checkpoint(begins, checkpoint),
                                Long.MAX_VALUE)
                        .history();
        long last = begins;
        for (ByteBuffer part : from.sequence(3)) {
            FieldReader entry = new FieldReader("catalog entry", part);
            CommittedEntry next =
                    new CommittedEntry(entry.number(1), entry.number(2), entry.bytes(3));
            entry.requireAllKnown();
            CatalogHistory more = history.with(next);
            if (next.index() <= last || more == null) {
                throw from.malformed("the entries do not ascend, or take too much space");
            }
            last = next.index();
            history = more;
        }
        long[] proposals = from.numbers(4);
        if (proposals.length % 2 != 0) {
            throw from.malformed("a proposal without its second half");
        }
        for (int i = 0; i < proposals.length; i += 2) {
            history = history.withApplied(new RequestId(proposals[i], proposals[i + 1]));
        }
        long gap = from.number(5);
        if (gap < 0 || gap > begins) {
            throw from.malformed("the last change is not before the checkpoint");
        }
        from.requireAllKnown();
        return history.withGap(gap);
    }
}
