package dev.quorate.metadata;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The metadata record of one node.
///
/// @param spkiPin SHA-256 of the key that proves the node's identity; empty while none is pinned
/// @param linksAddress address for peers, as `host:port`; may be outdated or empty
/// @param clientAddress address for clients, as `host:port`; may be outdated or empty
/// @param addresses further addresses by purpose (`admin`, `bulk`, `gossip`)
/// @param labels labels for placement, such as `zone` and `rack`
/// @param wire the cluster versions that its build supports
/// @param incarnation increased by the node at every start; a higher one replaces its addresses
/// @param unknown fields that a newer build added
public record NodeInfo(
        NodeId id,
        NodeState state,
        Bytes spkiPin,
        String linksAddress,
        String clientAddress,
        SortedMap<String, String> addresses,
        SortedMap<String, String> labels,
        VersionRange wire,
        long incarnation,
        UnknownFields unknown) {
    /// Bytes of a key pin.
    public static final int PIN_LENGTH = 32;

    /// Label of a node that shall lead no group, with the value [#NO]: it is drained for
    /// maintenance. Builds that do not know it ignore it.
    public static final String LEADER = "leader";

    /// Label of an observer, with the value [#NO]: a node that never votes and never gets the CA's
    /// key.
    public static final String VOTER = "voter";

    /// See [#LEADER] and [#VOTER].
    public static final String NO = "no";

    /// Maximum number of addresses, and of labels.
    public static final int LABELS_MAX = 64;

    /// Maximum number of characters of an address, and of each key and value of the two maps.
    public static final int TEXT_LENGTH_MAX = 256;

    public NodeInfo {
        if (state == NodeState.REMOVED) {
            throw new IllegalArgumentException("a removed node has no record: " + id);
        }
        if (!spkiPin.isEmpty() && spkiPin.length() != PIN_LENGTH) {
            throw new IllegalArgumentException(
                    id + ": a key pin has 0 or 32 bytes, not " + spkiPin.length());
        }
        GroupInfo.requireNotNegative("incarnation", incarnation);
        requireShort(id, linksAddress);
        requireShort(id, clientAddress);
        addresses = sorted(id, addresses);
        labels = sorted(id, labels);
    }

    /// Creates the record of a joining node: no pinned key, no labels, supporting only version 1.
    public static NodeInfo joining(NodeId id, String linksAddress, String clientAddress) {
        return new NodeInfo(
                id,
                NodeState.JOINING,
                Bytes.EMPTY,
                linksAddress,
                clientAddress,
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                new VersionRange(1, 1),
                0,
                UnknownFields.NONE);
    }

    /// Whether the node hands over its leaderships and gets none.
    public boolean isDrained() {
        return NO.equals(labels.get(LEADER));
    }

    /// Whether the node only follows group 0, and has no other replica.
    public boolean isObserver() {
        return NO.equals(labels.get(VOTER));
    }

    /// A copy in another state.
    public NodeInfo withState(NodeState next) {
        return with(next, spkiPin, labels, wire, incarnation);
    }

    /// A copy with another pinned key; empty for none.
    public NodeInfo withPin(Bytes pin) {
        return with(state, pin, labels, wire, incarnation);
    }

    /// A copy with other addresses.
    public NodeInfo withAddresses(
            String nextLinks, String nextClient, SortedMap<String, String> nextAddresses) {
        return new NodeInfo(
                id,
                state,
                spkiPin,
                nextLinks,
                nextClient,
                nextAddresses,
                labels,
                wire,
                incarnation,
                unknown);
    }

    /// A copy with other labels.
    public NodeInfo withLabels(SortedMap<String, String> next) {
        return with(state, spkiPin, next, wire, incarnation);
    }

    /// A copy that supports other versions.
    public NodeInfo withWire(VersionRange next) {
        return with(state, spkiPin, labels, next, incarnation);
    }

    /// A copy with another incarnation.
    public NodeInfo withIncarnation(long next) {
        return with(state, spkiPin, labels, wire, next);
    }

    private NodeInfo with(
            NodeState nextState,
            Bytes pin,
            SortedMap<String, String> nextLabels,
            VersionRange nextWire,
            long nextIncarnation) {
        return new NodeInfo(
                id,
                nextState,
                pin,
                linksAddress,
                clientAddress,
                addresses,
                nextLabels,
                nextWire,
                nextIncarnation,
                unknown);
    }

    static SortedMap<String, String> sorted(NodeId id, SortedMap<String, String> map) {
        if (map.size() > LABELS_MAX) {
            throw new IllegalArgumentException(
                    id + ": " + map.size() + " labels or addresses; at most " + LABELS_MAX);
        }
        // natural order, whatever the caller's map had: equal records must give equal bytes
        TreeMap<String, String> copy = new TreeMap<>();
        map.forEach((key, value) -> {
            requireShort(id, key);
            requireShort(id, value);
            copy.put(key, value);
        });
        return Collections.unmodifiableSortedMap(copy);
    }

    static void requireShort(NodeId id, String text) {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    id
                            + ": a text of "
                            + text.length()
                            + " characters; at most "
                            + TEXT_LENGTH_MAX);
        }
    }
}
