/// The way of requests to groups, and their order.
///
/// Start with [dev.quorate.internal.kv.route.RequestForm]. Pipelined writes are batched, with one
/// request in flight per vShard.
@NullMarked
package dev.quorate.internal.kv.route;

import org.jspecify.annotations.NullMarked;
