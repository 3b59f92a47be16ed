/// The Redis serialization protocol: bytes to requests, replies to bytes. Start at
/// [dev.quorate.internal.listener.resp.RequestParser] and
/// [dev.quorate.internal.listener.resp.Reply].
@NullMarked
package dev.quorate.internal.listener.resp;

import org.jspecify.annotations.NullMarked;
