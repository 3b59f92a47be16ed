package dev.quorate.internal.coordination;

import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.internal.metadata.rules.SettingRules;
import dev.quorate.internal.types.Hash64;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The calls of a [ClaimServer] for the settings of applications. Every reply is from a confirmed
/// view, so a client never sees an older value after a newer one (rule C11).
final class ServedSettings {
    /// The rest of the quota is for users, and for the settings of Quorate.
    private static final int COUNT_MAX = ClusterSettings.COUNT_MAX * 3 / 4;

    /// The version of a setting that has none in the registry, such as a restored one. No entry
    /// that writes one has this index.
    private static final long UNVERSIONED = 1;

    private final CoordinationContext context;
    private final ViewConfirmation confirmation;
    private final Proposer proposer;
    private final List<Wait> waits = new ArrayList<>();
    private SortedMap<String, String> seen = Collections.emptySortedMap();
    private long dueNanos;

    /// Proposes an entry for a call, and continues once the view has it.
    interface Proposer {

        void propose(ServedCall call, MetadataEntry entry, Consumer<RetriedProposal> then);
    }

    private record Wait(ServedCall call, ClaimRequest.ReadSettings request, long untilNanos) {}

    ServedSettings(CoordinationContext context, ViewConfirmation confirmation, Proposer proposer) {
        this.context = context;
        this.confirmation = confirmation;
        this.proposer = proposer;
    }

    static void requireApplicationName(String name) {
        if (name.isEmpty() || name.length() > ClusterSettings.KEY_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the name of a setting has 1 to %d characters, not %d"
                            .formatted(ClusterSettings.KEY_LENGTH_MAX, name.length()));
        }
        if (!ClusterSettings.isOfApplication(name)) {
            throw new IllegalArgumentException(
                    "settings that begin with "
                            + name.substring(0, name.indexOf('.') + 1)
                            + " belong to Quorate; choose another name");
        }
    }

    void get(ServedCall call, String name) {
        confirmation.when(
                call, () -> call.finish(new ClaimReply.Setting(valueOf(name), versionOf(name))));
    }

    private String valueOf(String name) {
        return context.view.settings().getOrDefault(name, "");
    }

    private static RegistryKey keyOf(String name) {
        return new RegistryKey(SettingRules.SETTING, name, "");
    }

    private long versionOf(String name) {
        RegistryValue version = context.view.registry().value(keyOf(name));
        if (version != null) {
            return version.changedIndex();
        }
        return valueOf(name).isEmpty() ? RegistryChange.ABSENT : UNVERSIONED;
    }

    void put(ServedCall call, ClaimRequest.PutSetting put) {
        confirmation.when(
                call,
                () -> {
                    MetadataView view = context.view;
                    boolean isNew = valueOf(put.name()).isEmpty() && !put.value().isEmpty();
                    if (versionOf(put.name()) != put.version()) {
                        finishChanged(call, put);
                    } else if (isNew
                            && view.settings().values().stream()
                                            .filter(one -> !one.isEmpty())
                                            .count()
                                    >= COUNT_MAX) {
                        call.refuse(
                                ClaimRefusal.LIMIT.because(
                                        "clients can add no setting while there are %d; delete some"
                                                .formatted(COUNT_MAX)));
                    } else if (!view.settings().containsKey(put.name())
                            && Leftovers.areSettingsDue(view)) {
                        proposer.propose(
                                call,
                                new MetadataEntry.DropUnusedSettings(),
                                _ -> propose(call, put));
                    } else {
                        propose(call, put);
                    }
                });
    }

    private void propose(ServedCall call, ClaimRequest.PutSetting put) {
        MetadataEntry entry =
                new MetadataEntry.Batch(
                        List.of(
                                new RegistryChange.Put(
                                        keyOf(put.name()),
                                        put.writer(),
                                        /* owner= */ null,
                                        put.version() == UNVERSIONED
                                                ? RegistryChange.ABSENT
                                                : put.version()),
                                new MetadataEntry.SetClusterSetting(put.name(), put.value())));
        // after a conflict the client retries, and then the view shows which write has won
        proposer.propose(call, entry, _ -> call.finish(new ClaimReply.Done(1, 0)));
    }

    private void finishChanged(ServedCall call, ClaimRequest.PutSetting put) {
        RegistryValue version = context.view.registry().value(keyOf(put.name()));
        call.finish(
                new ClaimReply.Done(
                        version != null && version.content().equals(put.writer()) ? 1 : 0, 0));
    }

    void read(ServedCall call, ClaimRequest.ReadSettings request) {
        confirmation.when(
                call,
                () -> {
                    Wait wait =
                            new Wait(
                                    call,
                                    request,
                                    call.arrivalNanos + Coordinator.nanos(request.limit()));
                    check(wait);
                    if (!call.isFinished()) {
                        if (waits.isEmpty()) {
                            seen = context.view.settings();
                        }
                        waits.add(wait);
                        dueNanos = Math.min(dueNanos, wait.untilNanos);
                    }
                });
    }

    private void check(Wait wait) {
        SortedMap<String, String> values = new TreeMap<>();
        long hash = 0;
        for (Map.Entry<String, String> one : context.view.settings().entrySet()) {
            if (!one.getValue().isEmpty()
                    && ClusterSettings.isOfApplication(one.getKey())
                    && wait.request.isWanted().test(one.getKey())) {
                values.put(one.getKey(), one.getValue());
                hash =
                        Hash64.of(
                                Hash64.of(hash, Bytes.utf8(one.getKey())),
                                Bytes.utf8(one.getValue()));
            }
        }
        long version = ClaimWaits.versionOf(hash);
        if (version != wait.request.knownVersion() || context.nanos >= wait.untilNanos) {
            wait.call.finish(new ClaimReply.Settings(version, values));
        }
    }

    boolean hasWaits() {
        return !waits.isEmpty();
    }

    /// Ends the waits whose settings have changed, whose time is over, or whose node is cut off.
    void advance() {
        boolean hasChanged = !waits.isEmpty() && !seen.equals(context.view.settings());
        if (!hasChanged && (waits.isEmpty() || !context.isDue(dueNanos))) {
            return;
        }
        seen = context.view.settings();
        dueNanos = context.nanos + ClaimWaits.CHECK_NANOS;
        context.wakeAt(dueNanos);
        for (Wait wait : waits) {
            if (hasChanged || context.nanos >= wait.untilNanos) {
                check(wait);
            }
            if (confirmation.isOverdue(wait.call)) {
                wait.call.fail(ViewConfirmation.CUT_OFF);
            }
        }
        waits.removeIf(wait -> wait.call.isFinished());
    }
}
