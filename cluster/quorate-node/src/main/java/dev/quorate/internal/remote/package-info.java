/// What a node does for clients that are not nodes, below their protocol: messages to entities and
/// services, transactions, watches, and sessions with their claims. Only these classes build log
/// entries for a client, from decoded values (rule C6). Start at
/// [dev.quorate.internal.remote.RemoteCalls]. No other package of this module uses this one.
@NullMarked
package dev.quorate.internal.remote;

import org.jspecify.annotations.NullMarked;
