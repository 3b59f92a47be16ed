/// The route to each peer: its own link, or a third node while that link is down. Start at
/// [dev.quorate.internal.relay.Router]. Depends only on `types`.
///
/// This is one-hop overlay routing, with probes on demand in place of link-state broadcasts.
@NullMarked
package dev.quorate.internal.relay;

import org.jspecify.annotations.NullMarked;
