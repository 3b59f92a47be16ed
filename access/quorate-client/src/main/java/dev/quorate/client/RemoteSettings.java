package dev.quorate.client;

import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.resp.RespValue;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The settings that applications keep in the cluster: short texts, which nodes have in
/// `Quorate.settings()`. All calls are linearizable. Immutable.
///
/// A name has at most 128 characters, and a value 4,096. Names that begin with `cluster.`,
/// `admin.`, `redis.` or `tables.` are not served. Key patterns apply to `setting/` and the name.
public final class RemoteSettings {
    private final ClientCalls calls;

    RemoteSettings(ClientCalls calls) {
        this.calls = calls;
    }

    /// The value of a setting; empty if it has none.
    public String get(String name) {
        return calls.call(
                        ClientCommand.of(
                                ClientCommand.Kind.PLAIN,
                                "Q.GETSETTING",
                                ClientCalls.requireText(name)))
                .at(1)
                .text();
    }

    /// Changes a setting; an empty value deletes it.
    public void set(String name, String value) {
        var _ = change(name, null, value);
    }

    /// Changes a setting if it has a certain value, which is empty for none.
    ///
    /// @return false if it has another one
    public boolean replace(String name, String before, String after) {
        return change(name, Objects.requireNonNull(before), after);
    }

    private boolean change(String name, @Nullable String before, String after) {
        ClientCalls.requireText(name);
        ClientCalls.requireText(after);
        return calls.run((core, end) ->
                        core.changeSetting(name, before, after, calls.deadline().toNanos(), end)
                                ::cancel)
                        .number()
                == 1;
    }

    /// Keeps a copy of the settings that begin with a prefix, as far as the user may read them.
    public Followed<SortedMap<String, String>> follow(
            String prefix, Consumer<SortedMap<String, String>> listener) {
        return Followed.start(
                calls,
                "the settings " + prefix + "*",
                List.of("Q.SETTINGS", ClientCalls.requireText(prefix)),
                RemoteSettings::decode,
                listener);
    }

    private static SortedMap<String, String> decode(RespValue pairs) {
        SortedMap<String, String> all = new TreeMap<>();
        pairs.items().forEach(pair -> all.put(pair.at(0).text(), pair.at(1).text()));
        return Collections.unmodifiableSortedMap(all);
    }
}
