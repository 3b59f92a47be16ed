package dev.quorate.internal.node.runtime;

import dev.quorate.internal.node.Scheduler;

/// The way of clients' requests to the node core. Thread-safe.
public interface RequestQueue {
    /// Queues a request.
    ///
    /// @return false if the queue is full
    boolean offer(ClientRequest request);

    /// Cancels a request for which its client no longer waits.
    void cancel(long requestId);

    /// See [dev.quorate.internal.core.ClusterClock#micros].
    long clusterMicros();

    /// See [dev.quorate.internal.core.ClusterClock#latestMicros].
    long latestMicros();

    /// The scheduler whose clock measures the deadlines of requests.
    default Scheduler scheduler() {
        return SystemScheduler.INSTANCE;
    }
}
