/// The deciding parts of queries over many vShards: calls between nodes
/// ([dev.quorate.internal.gather.CallEndpoint]), the routing of vShards
/// ([dev.quorate.internal.gather.Gathering]), and budgets. `dev.quorate.internal.node.query` has
/// their threads.
///
/// This is scatter-gather. Each reply names the vShards that it covers, so a move can neither drop
/// nor double a row.
@NullMarked
package dev.quorate.internal.gather;

import org.jspecify.annotations.NullMarked;
