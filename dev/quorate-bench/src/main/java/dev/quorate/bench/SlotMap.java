package dev.quorate.bench;

import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.client.resp.RespValue.Int;
import dev.quorate.internal.client.resp.RespValue.Items;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// Maps slots to nodes, from `CLUSTER SLOTS` and `MOVED` replies. Not thread-safe.
final class SlotMap {
    private final List<String> addresses;
    private final int[] nodeOfSlot = new int[KeySlot.COUNT];

    private SlotMap(List<String> addresses) {
        this.addresses = addresses;
        Arrays.fill(nodeOfSlot, 0);
    }

    /// Reads the map from the first node. A single node serves all slots.
    ///
    /// @param addresses `host:port` of every node
    static SlotMap ask(List<String> addresses) throws IOException {
        SlotMap map = new SlotMap(List.copyOf(addresses));
        map.refresh();
        return map;
    }

    /// Reads the map again, as client libraries do after a `MOVED` reply.
    void refresh() throws IOException {
        if (addresses.size() > 1) {
            if (!(RespRequest.send(addresses.getFirst(), "CLUSTER SLOTS")
                    instanceof Items(List<RespValue> ranges))) {
                throw new IOException("the reply to CLUSTER SLOTS is not a list");
            }
            for (RespValue range : ranges) {
                take(range);
            }
        }
    }

    private void take(RespValue range) throws IOException {
        if (range instanceof Items(List<RespValue> fields)
                && fields.size() >= 3
                && fields.get(0) instanceof Int(long first)
                && fields.get(1) instanceof Int(long last)
                && fields.get(2) instanceof Items master) {
            int node = addresses.indexOf(master.at(0).text() + ":" + master.at(1).number());
            if (node < 0) {
                throw new IOException("CLUSTER SLOTS names an unknown node: " + master);
            }
            Arrays.fill(nodeOfSlot, (int) first, (int) last + 1, node);
            return;
        }
        throw new IOException("the reply to CLUSTER SLOTS contains an invalid range: " + range);
    }

    /// Index of the node that serves a slot.
    int nodeOf(int slot) {
        return nodeOfSlot[slot];
    }

    /// Number of slots that a node serves.
    long slotsOf(int node) {
        return Arrays.stream(nodeOfSlot).filter(owner -> owner == node).count();
    }

    /// Applies a `MOVED slot host:port` reply; ignores one with an unknown address.
    ///
    /// @return whether the map named another node, so that more slots may have moved
    boolean moved(String error) {
        String[] words = error.split(" ", -1);
        int node = words.length == 3 ? addresses.indexOf(words[2]) : -1;
        int slot = node < 0 ? 0 : Integer.parseInt(words[1]) % KeySlot.COUNT;
        if (node < 0 || nodeOfSlot[slot] == node) {
            return false;
        }
        nodeOfSlot[slot] = node;
        return true;
    }
}
