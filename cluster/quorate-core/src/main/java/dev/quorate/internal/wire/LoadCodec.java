package dev.quorate.internal.wire;

import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The bodies of a [PeerMessage.LoadReport] and a [PeerMessage.SizeReport].
final class LoadCodec {
    private static final int VSHARD_BYTES = 32;
    private static final int GROUP_BYTES = 24;
    static final int BYTES_MAX =
            16 + VSHARD_BYTES * VShardId.COUNT + GROUP_BYTES * NodeLoad.GROUPS_MAX;

    private static final int SIZE_BYTES = 16;
    static final int SIZES_BYTES_MAX = 4 + SIZE_BYTES * VShardId.COUNT;

    private LoadCodec() {}

    static int encodedBytes(List<NodeLoad.Stored> sizes) {
        return 4 + SIZE_BYTES * sizes.size();
    }

    static void encode(List<NodeLoad.Stored> sizes, ByteBuffer target) {
        target.putInt(sizes.size());
        for (NodeLoad.Stored one : sizes) {
            target.putLong(one.vshard().value()).putLong(one.bytes());
        }
    }

    static List<NodeLoad.Stored> decodeSizes(FrameReader in) {
        List<NodeLoad.Stored> sizes = new ArrayList<>();
        for (int left = in.count("number of sizes", SIZE_BYTES); left > 0; left--) {
            long vshard = in.u63("vShard");
            if (vshard >= VShardId.COUNT || sizes.size() == VShardId.COUNT) {
                throw new MalformedFrame("size of vShard " + vshard);
            }
            sizes.add(new NodeLoad.Stored(new VShardId((int) vshard), in.u63("size")));
        }
        return sizes;
    }

    static int encodedBytes(NodeLoad load) {
        return 16 + VSHARD_BYTES * load.vshards().size() + GROUP_BYTES * load.groups().size();
    }

    static void encode(NodeLoad load, ByteBuffer target) {
        target.putLong(load.forceMicros()).putInt(load.vshards().size());
        for (NodeLoad.VShard one : load.vshards()) {
            target.putLong(one.vshard().value())
                    .putLong(one.writes())
                    .putLong(one.reads())
                    .putLong(one.bytes());
        }
        target.putInt(load.groups().size());
        for (NodeLoad.Group one : load.groups()) {
            target.putLong(one.group().value())
                    .putLong(one.processorMicros())
                    .putLong(one.p95Micros());
        }
    }

    static NodeLoad decode(FrameReader in) {
        long forceMicros = in.u63("duration of a force");
        List<NodeLoad.VShard> vshards = new ArrayList<>();
        for (int left = in.count("number of vShards", VSHARD_BYTES); left > 0; left--) {
            long vshard = in.u63("vShard");
            if (vshard >= VShardId.COUNT || vshards.size() == VShardId.COUNT) {
                throw new MalformedFrame("load of vShard " + vshard);
            }
            vshards.add(
                    new NodeLoad.VShard(
                            new VShardId((int) vshard),
                            in.u63("writes"),
                            in.u63("reads"),
                            in.u63("bytes")));
        }
        List<NodeLoad.Group> groups = new ArrayList<>();
        int count = in.count("number of groups", GROUP_BYTES);
        if (count > NodeLoad.GROUPS_MAX) {
            throw new MalformedFrame("load of " + count + " groups");
        }
        for (int left = count; left > 0; left--) {
            groups.add(
                    new NodeLoad.Group(
                            new GroupId(in.u63("group")),
                            in.u63("processor time"),
                            in.u63("response time")));
        }
        return new NodeLoad(vshards, groups, forceMicros);
    }
}
