package dev.quorate.node.remote;

import java.util.function.LongSupplier;

/// A node's calls for clients. They check no rights, except through a [RemoteCaller]. No method
/// blocks or throws: futures fail with a [RemoteError], and may complete on any thread. Cancelling
/// one ends its wait.
///
/// @param logMicros the node's estimate of log time
public record RemoteCalls(
        RemoteData data, RemoteCoordination coordination, LongSupplier logMicros) {}
