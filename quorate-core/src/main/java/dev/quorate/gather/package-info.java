/// The deciding parts of queries over many vShards: calls between nodes
/// ([dev.quorate.gather.CallEndpoint]), the routing of vShards ([dev.quorate.gather.Gathering]),
/// and budgets. `dev.quorate.node.query` has their threads.
@NullMarked
package dev.quorate.gather;

import org.jspecify.annotations.NullMarked;
