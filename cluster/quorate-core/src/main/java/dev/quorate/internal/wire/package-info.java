/// The messages between nodes and their binary format.
///
/// Start with [dev.quorate.internal.wire.PeerMessage] (the messages) and
/// [dev.quorate.internal.wire.PeerCodec] (the format, described in `docs/formats/wire.md`);
/// [dev.quorate.internal.wire.SwimCodec] encodes the datagrams of the failure detector. May use
/// `raft`, `swim`, `api` and `types`.
///
/// Frames are length-prefixed, and peers negotiate features in their handshake.
@NullMarked
package dev.quorate.internal.wire;

import org.jspecify.annotations.NullMarked;
