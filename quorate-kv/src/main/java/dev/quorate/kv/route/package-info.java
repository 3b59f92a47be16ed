/// The way of requests to groups, and their order.
///
/// Start with [dev.quorate.kv.route.RequestForm]. Pipelined writes are batched, with one request in
/// flight per vShard.
@NullMarked
package dev.quorate.kv.route;

import org.jspecify.annotations.NullMarked;
