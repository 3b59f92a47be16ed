/// The way of requests to groups, and their order.
@NullMarked
package dev.quorate.kv.route;

import org.jspecify.annotations.NullMarked;
