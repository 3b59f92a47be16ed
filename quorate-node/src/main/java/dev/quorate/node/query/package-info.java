/// Runs queries over many vShards: [dev.quorate.node.query.QueryHost] joins the coordinator's side
/// ([dev.quorate.node.query.RunningQuery]) and the replica's
/// ([dev.quorate.node.query.QueryWorker]). The simulator runs all but the threads and files.
@NullMarked
package dev.quorate.node.query;

import org.jspecify.annotations.NullMarked;
