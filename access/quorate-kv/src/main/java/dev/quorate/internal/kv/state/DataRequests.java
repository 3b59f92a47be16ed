package dev.quorate.internal.kv.state;

import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.request.Translation;
import dev.quorate.internal.listener.request.ChannelUse;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.request.StreamReading;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Translates requests with keys, of clients and of scripts, into writes and queries.
///
/// Scripts are executed by every replica, so a change of the translation must depend on the
/// [dev.quorate.internal.rows.keyspace.Semantics] of the entry.
public final class DataRequests {
    /// The commands that groups execute.
    public static final List<CommandSpec> COMMANDS = CommandCatalog.STORE.all();

    private static final String NO_KEYS = "ERR numkeys should be greater than 0";

    private final int valueBytesMax;
    private final boolean spansSlots;

    /// @param valueBytesMax longest value, in bytes
    public DataRequests(int valueBytesMax) {
        this(valueBytesMax, /* spansSlots= */ false);
    }

    /// @param spansSlots whether the keys of a request may be in several slots
    public DataRequests(int valueBytesMax, boolean spansSlots) {
        this.spansSlots = spansSlots;
        this.valueBytesMax = valueBytesMax;
    }

    /// The command of a request; null if groups execute none of this name.
    public static @Nullable CommandSpec find(Bytes name) {
        return CommandCatalog.STORE.find(name, ClusterVersion.LATEST);
    }

    /// The command of a call that this build has made.
    public static CommandSpec specOf(DataCall call) {
        return Objects.requireNonNull(find(call.words().getFirst()));
    }

    /// Lowest cluster version in which a write may be logged, or [WriteCodec#UNKNOWN] if this build
    /// lacks its encoding or one of its commands.
    public static int versionOf(Bytes write) {
        ArchiveTick tick = ArchiveTick.in(write);
        return tick == null ? CommandCatalog.STORE.versionOf(write) : ClusterVersion.OLDEST_SERVED;
    }

    /// Translates a request whose number of arguments is valid.
    public Step step(CommandSpec spec, List<Bytes> request) throws RefusedException {
        Translation translation = CommandCatalog.STORE.translation(spec);
        if (translation != null) {
            checkValues(request);
            return translation.of(new Translation.Input(spec, request, valueBytesMax));
        }
        DataCall call = call(spec, request);
        return spec.has(CommandFlag.READONLY)
                ? new Step.Ask(new KvQuery.Call(call))
                : new Step.Change(new KvWrite.Call(call));
    }

    /// Translates a request for a command that the group parses itself. A message belongs to the
    /// slot of its channel.
    public DataCall call(CommandSpec spec, List<Bytes> request) throws RefusedException {
        checkValues(request);
        checkMembers(spec, request);
        List<Bytes> keys = spec.keys(request);
        if (spec.access().channels() == ChannelUse.FIRST) {
            keys = request.subList(1, 2);
            RequestSize.checkChannels(keys);
        }
        StreamReading reading = spec.reading(request);
        if (keys.isEmpty()) {
            throw invalidKeyCount(spec, request).formerly(NO_KEYS);
        }
        // a log entry never waits
        List<Bytes> words = new ArrayList<>(reading == null ? request : reading.withoutWaiting());
        words.set(0, Bytes.utf8(spec.name()));
        return new DataCall(firstSlot(keys), words, valueBytesMax);
    }

    private static RefusedException invalidKeyCount(CommandSpec spec, List<Bytes> request) {
        OptionalLong count =
                spec.keySpec() instanceof KeySpec.Counted counted
                        ? Decimal.parse(request.get(counted.position()))
                        : OptionalLong.empty();
        if (count.orElse(0) > 0) {
            return spec.group() == CommandGroup.SET
                    ? RefusedException.because(
                            "ERR Number of keys can't be greater than number of args")
                    : RefusedException.syntax();
        }
        if (spec.group() != CommandGroup.SORTED_SET || spec.name().endsWith("mpop")) {
            return RefusedException.because(NO_KEYS);
        }
        return count.isEmpty()
                ? RefusedException.notAnInteger()
                : RefusedException.because(
                        "ERR at least 1 input key is needed for '" + spec.name() + "' command");
    }

    /// Refuses arguments that are too long for a value.
    public void checkValues(List<Bytes> request) throws RefusedException {
        if (request.stream().anyMatch(argument -> argument.length() > valueBytesMax)) {
            throw RefusedException.limit("ERR value exceeds " + valueBytesMax + " bytes");
        }
    }

    /// A lower limit of values, as old entries have it, applies to members, too.
    private void checkMembers(CommandSpec spec, List<Bytes> request) throws RefusedException {
        boolean hasMembers =
                switch (spec.group()) {
                    case SET, SORTED_SET, HASH -> true;
                    case STREAM -> !spec.name().equals("xadd");
                    default -> false;
                };
        if (hasMembers
                && valueBytesMax > Limits.SMALL_REQUEST_BYTES_MAX
                && request.stream()
                        .anyMatch(argument -> argument.length() > Limits.MEMBER_BYTES_MAX)) {
            throw RefusedException.limit(
                    "ERR member or name exceeds " + Limits.MEMBER_BYTES_MAX + " bytes");
        }
    }

    /// The slot of the first key, and of all unless they may span slots; -1 for none.
    public int firstSlot(List<Bytes> keys) throws RefusedException {
        if (!spansSlots || keys.size() < 2) {
            return slotOf(keys);
        }
        checkLengths(keys);
        return StepKeys.slotOf(keys.getFirst());
    }

    /// The slot of all keys.
    public static int slotOf(List<Bytes> keys) throws RefusedException {
        checkLengths(keys);
        int slot = -1;
        for (Bytes key : keys) {
            int own = KeySlot.of(key.toByteArray());
            if (slot >= 0 && slot != own) {
                throw RefusedException.limit(
                        "CROSSSLOT Keys in request don't hash to the same slot");
            }
            slot = own;
        }
        return slot;
    }

    /// Refuses keys that are too long.
    public static void checkLengths(List<Bytes> keys) throws RefusedException {
        for (Bytes key : keys) {
            if (key.length() > Limits.KEY_BYTES_MAX) {
                throw RefusedException.limit("ERR key exceeds " + Limits.KEY_BYTES_MAX + " bytes");
            }
        }
    }
}
