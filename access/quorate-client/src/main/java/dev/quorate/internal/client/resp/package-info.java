/// The part of RESP3, the protocol of Redis, that a client needs.
@NullMarked
package dev.quorate.internal.client.resp;

import org.jspecify.annotations.NullMarked;
