package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.service.ChangeReport;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The channels of the messages that a group does not keep any more, so that a node that has missed
/// them disconnects only their subscribers.
///
/// A replica keeps a message for 2 seconds after a node has read it, and otherwise for 30 seconds.
/// Beyond about 1,800 channels, or after a long partition, the lost channels are not known, and a
/// node that has missed messages disconnects its subscribers regardless of their channels.
final class LostChannels {
    private static final int BYTES_MAX = 256 << 10;
    private static final int ENTRY_BYTES = 128;

    private record Channel(Bytes name, Bytes placeholder) {}

    /// The index of each channel's last lost message, oldest first.
    private final LinkedHashMap<Channel, Long> indexes = new LinkedHashMap<>();

    private int bytes;
    private long completeAfter;

    LostChannels(long completeAfter) {
        this.completeAfter = completeAfter;
    }

    void add(Change message) {
        Channel channel = new Channel(message.key(), ChangeContent.placeholder(message.content()));
        if (indexes.remove(channel) == null) {
            bytes += ENTRY_BYTES + channel.name().length();
        }
        indexes.put(channel, message.index());
        while (bytes > BYTES_MAX) {
            Map.Entry<Channel, Long> oldest = indexes.pollFirstEntry();
            bytes -= ENTRY_BYTES + oldest.getKey().name().length();
            completeAfter = oldest.getValue();
        }
    }

    /// Placeholders for what was lost after an index.
    ///
    /// @param begins the index after which the messages are kept
    ChangeReport between(long after, long begins) {
        if (after < completeAfter) {
            return new ChangeReport.Compacted(begins);
        }
        List<Change> lost = new ArrayList<>();
        indexes.forEach((channel, index) -> {
            if (index > after) {
                lost.add(new Change(index, 0, channel.name(), channel.placeholder()));
            }
        });
        return new ChangeReport.Changes(lost, begins);
    }
}
