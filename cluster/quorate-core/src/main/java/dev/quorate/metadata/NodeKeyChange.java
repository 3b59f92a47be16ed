package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// A change of the key that identifies a node. Both keys are valid while the change is in progress,
/// so that the node can switch without losing a link.
public sealed interface NodeKeyChange extends MetadataEntry {
    /// The node whose key changes.
    NodeId node();

    /// Makes the next key valid in addition to the pinned one.
    ///
    /// @param current the pinned key, as the proposer saw it
    /// @param next the key that [Confirm] will pin
    record Stage(NodeId node, Bytes current, Bytes next, UnknownFields unknown)
            implements NodeKeyChange {
        public Stage {
            Sha256.require("a key pin", current);
            Sha256.require("a key pin", next);
            if (current.equals(next)) {
                throw new IllegalArgumentException(node + ": the next key is the current one");
            }
        }

        /// Creates an entry without unknown fields.
        public Stage(NodeId node, Bytes current, Bytes next) {
            this(node, current, next, UnknownFields.NONE);
        }
    }

    /// Pins the staged key; the previous one is no longer valid.
    record Confirm(NodeId node, Bytes next, UnknownFields unknown) implements NodeKeyChange {
        public Confirm {
            Sha256.require("a key pin", next);
        }

        /// Creates an entry without unknown fields.
        public Confirm(NodeId node, Bytes next) {
            this(node, next, UnknownFields.NONE);
        }
    }

    /// Keeps the pinned key; the staged one is no longer valid.
    record Abandon(NodeId node, Bytes next, UnknownFields unknown) implements NodeKeyChange {
        public Abandon {
            Sha256.require("a key pin", next);
        }

        /// Creates an entry without unknown fields.
        public Abandon(NodeId node, Bytes next) {
            this(node, next, UnknownFields.NONE);
        }
    }
}
