package dev.quorate.internal.listener.client;

import dev.quorate.node.coordination.SharedSettings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Where the settings are kept that `CONFIG SET` changes for all nodes. Thread-safe.
public interface SettingStore {
    /// The value as far as this node has seen; empty if there is none.
    String get(String name);

    /// Changes a value, and blocks until [#get] has it.
    ///
    /// @throws RuntimeException if that is not possible now
    void set(String name, String value);

    /// Blocks, for some seconds at most, until [#get] has all earlier changes of other nodes.
    default void catchUp() {}

    /// Settings of the whole cluster.
    static SettingStore of(SharedSettings settings) {
        return new SettingStore() {
            @Override
            public String get(String name) {
                return settings.get(name);
            }

            @Override
            public void set(String name, String value) {
                settings.set(name, value);
            }

            @Override
            public void catchUp() {
                var _ = settings.confirm(SettingBroadcast.DEADLINE);
            }
        };
    }

    /// Settings of one server, which are forgotten when the process ends.
    static SettingStore inMemory() {
        Map<String, String> values = new ConcurrentHashMap<>();
        return new SettingStore() {
            @Override
            public String get(String name) {
                return values.getOrDefault(name, "");
            }

            @Override
            public void set(String name, String value) {
                values.put(name, value);
            }
        };
    }
}
