package dev.quorate.internal.storage.journal;

import dev.quorate.internal.core.NodeInput.JournalShare;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Groups whose entries take more of the journal than one group may (rule R9). A group is over its
/// share above [JournalOptions#shareBytes()], until it is down to three quarters of that.
public final class GroupQuota {
    private final long shareBytes;
    private final TreeSet<GroupId> over = new TreeSet<>();
    private List<JournalShare> changes = new ArrayList<>();

    public GroupQuota(JournalOptions options, Collection<ReplicaLog> logs) {
        shareBytes = options.shareBytes();
        logs.forEach(this::look);
    }

    /// Updates a group after a write.
    public void look(ReplicaLog log) {
        long bytes = log.entryBytes();
        if (bytes > shareBytes && over.add(log.group())) {
            changes.add(new JournalShare(log.group(), true));
        } else if (bytes <= shareBytes / 4 * 3 && over.remove(log.group())) {
            changes.add(new JournalShare(log.group(), false));
        }
    }

    /// Changes since the last call.
    public List<JournalShare> takeChanges() {
        if (changes.isEmpty()) {
            return List.of();
        }
        List<JournalShare> taken = changes;
        changes = new ArrayList<>();
        return taken;
    }
}
