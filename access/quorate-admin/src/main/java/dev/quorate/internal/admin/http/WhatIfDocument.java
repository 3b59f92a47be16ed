package dev.quorate.internal.admin.http;

import dev.quorate.internal.placement.WhatIf;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What would happen if nodes left or failed: the document at `/v1/placement/what-if`.
///
/// @param nodes the nodes that would leave or fail
/// @param blocked groups that would lose their majority, or whose replicas have nowhere to go
/// @param replicas number of replicas that would be copied to other nodes
/// @param margin how many more voters the weakest group could lose meanwhile and keep its majority;
///   negative if it has none
/// @param bytes size of the replicas on those nodes, 0 if none is copied; null if unknown: only
///   each node itself has it
/// @param seconds time to copy them if one node sends at a time; null if unknown
public record WhatIfDocument(
        List<Long> nodes,
        List<Long> blocked,
        int replicas,
        int margin,
        @Nullable Long bytes,
        @Nullable Long seconds) {
    public WhatIfDocument {
        nodes = List.copyOf(nodes);
        blocked = List.copyOf(blocked);
    }

    static WhatIfDocument of(WhatIf.Outcome outcome, @Nullable Long here, long bytesPerSecond) {
        Long bytes = here != null && outcome.moves() == 0 ? Long.valueOf(0) : here;
        return new WhatIfDocument(
                outcome.gone().stream().map(NodeId::value).toList(),
                outcome.blocked().stream().map(GroupId::value).toList(),
                outcome.moves(),
                outcome.margin(),
                bytes,
                bytes == null ? null : Math.ceilDiv(bytes, bytesPerSecond));
    }

    /// Combines the answers of several nodes, of which each has the size of its own replicas.
    public static WhatIfDocument of(List<WhatIfDocument> answers) {
        WhatIfDocument first = answers.getFirst();
        List<WhatIfDocument> sized = answers.stream().filter(one -> one.bytes != null).toList();
        boolean isComplete = sized.size() == first.nodes.size();
        long bytes = 0;
        long seconds = 0;
        for (WhatIfDocument one : sized) {
            bytes += one.bytes == null ? 0 : one.bytes;
            seconds += one.seconds == null ? 0 : one.seconds;
        }
        return new WhatIfDocument(
                first.nodes,
                first.blocked,
                first.replicas,
                first.margin,
                isComplete ? bytes : null,
                isComplete ? seconds : null);
    }
}
