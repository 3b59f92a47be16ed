package dev.quorate.peers;

/// A system of three processes on loopback that offers fair locks.
interface LockService extends AutoCloseable {
    /// A client with its own session.
    interface Holder {
        /// Waits for a lock.
        ///
        /// @return releases it, and waits for the confirmation
        AutoCloseable lock(String name) throws Exception;
    }

    /// Connects a client, which ends with the system.
    Holder connect() throws Exception;

    @Override
    void close();
}
