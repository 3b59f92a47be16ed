/// The Redis serialization protocol: bytes to requests, replies to bytes. Start at
/// [dev.quorate.listener.resp.RequestParser] and [dev.quorate.listener.resp.Reply].
@NullMarked
package dev.quorate.listener.resp;

import org.jspecify.annotations.NullMarked;
