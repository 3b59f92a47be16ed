/// Runs queries over many vShards: [dev.quorate.internal.node.query.QueryHost] joins the
/// coordinator's side ([dev.quorate.internal.node.query.RunningQuery]) and the replica's
/// ([dev.quorate.internal.node.query.QueryWorker]). The simulator runs all but the threads and
/// files.
@NullMarked
package dev.quorate.internal.node.query;

import org.jspecify.annotations.NullMarked;
