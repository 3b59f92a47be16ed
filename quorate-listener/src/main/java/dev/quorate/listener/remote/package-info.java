/// The commands `Q.*` of `docs/reference/client-commands.md`: their arguments, replies and rights.
/// [dev.quorate.node.remote.RemoteCalls] executes them. Start at
/// [dev.quorate.listener.remote.RemoteCommands].
@NullMarked
package dev.quorate.listener.remote;

import org.jspecify.annotations.NullMarked;
