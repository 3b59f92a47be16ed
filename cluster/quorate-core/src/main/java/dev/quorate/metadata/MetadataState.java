package dev.quorate.metadata;

import dev.quorate.internal.metadata.codec.MetadataStateCodec;
import dev.quorate.internal.metadata.rules.MetadataDraft;
import dev.quorate.types.Bytes;

/// The state machine of group 0: an immutable state and the deterministic function that applies
/// entries to it.
///
/// The result depends only on state, index, stamp and entry: not on clocks, constants of a build or
/// the order of maps. Equal logs give equal [#encode()] and [#stateHash()] on every node.
public record MetadataState(MetadataView view) {
    /// The state before the first entry.
    public static final MetadataState EMPTY = new MetadataState(MetadataView.EMPTY);

    /// The state and outcome after applying an entry.
    public record Step(MetadataState state, MetadataOutcome outcome) {}

    /// Index of the last applied entry; the only such mark of group 0.
    public long index() {
        return view.index();
    }

    /// Applies one entry completely or not at all. A rejected entry only advances index and log
    /// time.
    ///
    /// @param index greater than [#index()]
    /// @param stampMicros log time, in microseconds since the epoch
    /// @throws IllegalArgumentException if the index does not advance
    public Step apply(long index, long stampMicros, MetadataEntry entry) {
        requireAdvance(index);
        MetadataDraft draft = new MetadataDraft(view, index, stampMicros);
        MetadataOutcome outcome = draft.apply(entry);
        MetadataView next =
                switch (outcome) {
                    case MetadataOutcome.Applied() -> draft.view();
                    case MetadataOutcome.Rejected _ -> draft.rejectedView();
                };
        return new Step(new MetadataState(next.at(index, stampMicros)), outcome);
    }

    /// Advances past an entry without content, such as the first one of a leader's term.
    ///
    /// @throws IllegalArgumentException if the index does not advance
    public MetadataState skip(long index, long stampMicros) {
        requireAdvance(index);
        return new MetadataState(view.at(index, stampMicros));
    }

    /// Encodes the state for a snapshot.
    public Bytes encode() {
        return MetadataStateCodec.encode(view);
    }

    /// Decodes a state that [#encode()] has written.
    ///
    /// @throws MetadataFormatException if this build cannot read the bytes
    public static MetadataState decode(Bytes encoded) {
        return new MetadataState(MetadataStateCodec.decode(encoded));
    }

    /// FNV-1a hash, 64 bit, of [#encode()]: compares replicas and gives no protection against
    /// manipulation.
    ///
    /// @see <a href="https://www.rfc-editor.org/rfc/rfc9923">RFC 9923, "The FNV Non-Cryptographic
    ///   Hash Algorithm"</a>
    public long stateHash() {
        Bytes encoded = encode();
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < encoded.length(); i++) {
            hash = (hash ^ (encoded.at(i) & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }

    private void requireAdvance(long index) {
        if (index <= view.index()) {
            throw new IllegalArgumentException(
                    "entry " + index + " does not follow " + view.index());
        }
    }
}
