package dev.quorate.internal.service;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction's private copy of one key of a service, in an instance of its own.
///
/// Commands are undone by applying the earlier ones to a new instance. So the state is encoded once
/// for all bodies that share the copy, unless some of them fail.
public final class WorkingKey {
    private final Service<?, ?, ?> service;
    private final String key;
    private final UserCode code;
    private final KeyFetch.Fetched fetched;
    private final List<Step> steps = new ArrayList<>();
    // the state after the first `baseSteps` steps
    private @Nullable Bytes base;
    private int baseSteps;
    // the state after all steps; null if it must be built again
    private @Nullable TypedState<?, ?, ?, ?> state;

    private record Step(int version, KeyUpdate.Executed executed) {}

    /// Creates the copy from the reply to [#fetching].
    ///
    /// @throws UnknownCommand if the key cannot be copied to this node
    public WorkingKey(Service<?, ?, ?> service, String key, Bytes reply) {
        this(service, key, reply, UserCode.UNREPORTED);
    }

    /// Creates the copy, and reports a [SharedMutableObject] that commands leave in it.
    public WorkingKey(Service<?, ?, ?> service, String key, Bytes reply, UserCode code) {
        this.code = code;
        this.service = service;
        this.key = key;
        fetched =
                switch (ServiceAnswer.decode(reply)) {
                    case ServiceAnswer.Value(Bytes encoded) -> KeyFetch.Fetched.decode(encoded);
                    case ServiceAnswer.Refused(String why) -> throw new UnknownCommand(why);
                };
        int needed = DataVersion.serviceVersion(fetched.version());
        if (needed > service.version()) {
            // this program would drop the parts of the state that it lacks
            throw new UnknownCommand(
                    "the key needs version %d of %s, and this node has version %d: upgrade it"
                            .formatted(needed, service, service.version()));
        }
        base = fetched.saved();
    }

    /// The query that copies a key.
    public static Bytes fetching(String service, String key) {
        return new KeyFetch(service, key).encode();
    }

    /// Applies an encoded command and returns the encoded answer. After an exception of the
    /// service, the copy is unchanged.
    ///
    /// @param version the [DataVersion] of the command
    public Bytes apply(Bytes command, int version, long stampMicros) {
        TypedState<?, ?, ?, ?> changing = state();
        state = null;
        int others = changing.countOthers(key);
        Bytes answer = changing.execute(key, command, fetched.index(), stampMicros);
        if (changing.countOthers(key) != others) {
            throw new IllegalStateException(
                    "a command of %s has changed another key than its own: send one command to each key"
                            .formatted(service));
        }
        steps.add(new Step(version, new KeyUpdate.Executed(stampMicros, command, answer)));
        state = changing;
        return answer;
    }

    /// Answers an encoded query; passes on the exceptions of the service.
    public Bytes query(Bytes query) {
        return state().answer(key, query);
    }

    /// The size of the key's encoded state.
    public long encodedBytes() {
        return state().encodedBytes(key, Long.MAX_VALUE);
    }

    /// See [dev.quorate.service.ServiceState#freesMemory].
    public boolean freesMemory(Bytes command) {
        return state().freesMemory(command);
    }

    /// Undoes the last command.
    public void undo() {
        steps.removeLast();
        state = null;
        if (steps.size() < baseSteps) {
            base = fetched.saved();
            baseSteps = 0;
        }
    }

    /// The write that stores the key back; null if it had no command.
    ///
    /// @throws UnloadableState if the replicas could not load it
    public @Nullable Bytes update() {
        if (steps.isEmpty()) {
            return null;
        }
        int version = fetched.version();
        List<KeyUpdate.Executed> commands = new ArrayList<>(steps.size());
        for (Step step : steps) {
            version = DataVersion.merge(version, step.version());
            commands.add(step.executed());
        }
        return new KeyUpdate(
                        version,
                        service.name(),
                        key,
                        commands,
                        state().in(version).saveVerified(key))
                .encode();
    }

    private TypedState<?, ?, ?, ?> state() {
        if (state == null) {
            TypedState<?, ?, ?, ?> built =
                    service.newState().reportingTo(code).in(fetched.version());
            built.replace(key, base);
            if (baseSteps < steps.size()) {
                for (Step step : steps.subList(baseSteps, steps.size())) {
                    built.execute(
                            key,
                            step.executed().command(),
                            fetched.index(),
                            step.executed().stampMicros());
                }
                base = built.saveVerified(key);
                baseSteps = steps.size();
            }
            state = built;
        }
        return state;
    }
}
