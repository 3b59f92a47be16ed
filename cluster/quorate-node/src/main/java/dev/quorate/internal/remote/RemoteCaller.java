package dev.quorate.internal.remote;

/// The user of a client's command. Thread-safe.
public interface RemoteCaller {
    /// The user's name.
    String user();

    /// Whether the user may write a key such as `lock:report`, by the rules in force now.
    boolean mayWrite(String key);
}
