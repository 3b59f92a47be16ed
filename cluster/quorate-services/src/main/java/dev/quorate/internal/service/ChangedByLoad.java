package dev.quorate.internal.service;

import dev.quorate.api.StateScan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state differs after a trial load. The message has no key, because it is logged; the test kit
/// names the key with the methods of this class.
public final class ChangedByLoad extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final transient TypedState<?, ?, ?, ?> trial;
    private final @Nullable String key;

    ChangedByLoad(TypedState<?, ?, ?, ?> trial, @Nullable String key) {
        super(
                "the state of service %s differs after %s: the second method must restore all that the first one returns, and getters, setters and constructors must not change values"
                        .formatted(
                                trial.name(),
                                key == null ? "save() and load()" : "save(key) and add()"));
        this.trial = trial;
        this.key = key;
    }

    /// The name of the service.
    public String service() {
        return trial.name();
    }

    /// The key that was loaded; null for the whole state.
    public @Nullable String key() {
        return key;
    }

    /// The state after the load.
    public StateScan loaded() {
        return new ServiceScan(List.of(new HostedService(trial)));
    }
}
