package dev.quorate.node.peer;

import dev.quorate.transport.HostNames;
import dev.quorate.wire.FeatureSet;

/// Network settings of a node that tests can replace.
///
/// @param offered features that this node announces
/// @param names resolver of host names
public record Network(FeatureSet offered, HostNames names) {
    public static final Network DEFAULT = new Network(FeatureSet.OURS, HostNames.SYSTEM);
}
