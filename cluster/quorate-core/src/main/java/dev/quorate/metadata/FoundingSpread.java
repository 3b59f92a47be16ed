package dev.quorate.metadata;

import java.util.ArrayList;
import java.util.List;

/// Places the first replicas on the founders: leaders in turn, followers on the least loaded nodes,
/// with varying combinations, so that the loss of one node burdens all others equally.
final class FoundingSpread {
    private final int nodes;
    private final int groups;
    private final int replicas;
    private final int[] loads;
    private final int[][] together;

    FoundingSpread(int nodes, int groups, int replicas) {
        this.nodes = nodes;
        this.groups = groups;
        this.replicas = replicas;
        loads = new int[nodes];
        together = new int[Math.min(nodes, groups)][nodes];
    }

    /// For each group the positions of its members in the list of founders, leader first.
    List<int[]> places() {
        // count all leaders first, so that later leaders are not filled with followers
        for (int g = 0; g < groups; g++) {
            loads[g % nodes]++;
        }
        List<int[]> places = new ArrayList<>();
        for (int g = 0; g < groups; g++) {
            places.add(group(g % nodes));
        }
        boolean moved = true;
        while (moved) {
            moved = balanceOnce(places);
        }
        return places;
    }

    /// Moves one follower from the most to the least loaded node, because the last groups have
    /// little choice.
    private boolean balanceOnce(List<int[]> places) {
        int most = 0;
        int least = 0;
        for (int node = 1; node < nodes; node++) {
            most = loads[node] > loads[most] ? node : most;
            least = loads[node] < loads[least] ? node : least;
        }
        if (loads[most] - loads[least] <= 1) {
            return false;
        }
        for (int[] group : places) {
            int at = position(group, most);
            if (at > 0 && position(group, least) < 0) {
                group[at] = least;
                loads[most]--;
                loads[least]++;
                return true;
            }
        }
        return false;
    }

    private static int position(int[] group, int node) {
        for (int j = 0; j < group.length; j++) {
            if (group[j] == node) {
                return j;
            }
        }
        return -1;
    }

    private int[] group(int leader) {
        int[] places = new int[replicas];
        places[0] = leader;
        boolean[] taken = new boolean[nodes];
        taken[leader] = true;
        for (int j = 1; j < replicas; j++) {
            int best = follower(leader, taken);
            taken[best] = true;
            loads[best]++;
            together[leader][best]++;
            places[j] = best;
        }
        return places;
    }

    private int follower(int leader, boolean[] taken) {
        int best = -1;
        for (int step = 1; step < nodes; step++) {
            int node = (leader + step) % nodes;
            if (!taken[node] && (best < 0 || isBetter(leader, node, best))) {
                best = node;
            }
        }
        return best;
    }

    private boolean isBetter(int leader, int node, int best) {
        if (loads[node] != loads[best]) {
            return loads[node] < loads[best];
        }
        return together[leader][node] < together[leader][best];
    }
}
