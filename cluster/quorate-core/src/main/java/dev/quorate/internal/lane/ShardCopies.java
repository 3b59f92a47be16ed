package dev.quorate.internal.lane;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.core.NodeEffect.CopyShard;
import dev.quorate.internal.core.NodeInput.ShardCopied;
import dev.quorate.internal.core.NodeInput.ShardCopied.Status;
import dev.quorate.internal.session.LoadParts;
import dev.quorate.internal.session.SessionedMachine;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The copies of one group's vShards that are being sent to other groups.
final class ShardCopies {
    /// A piece is split if it exceeds the requested size by this factor. Parts are written twice,
    /// so the largest value of the key-value store stays below it.
    private static final int SPLIT_FACTOR = 6;

    /// A larger piece is always split. The rest of an entry is for the lengths of its results.
    private static final int UNSPLIT_BYTES_MAX = Limits.COMMAND_BYTES_MAX - (768 << 10);

    private static final int PART_BYTES_MIN = 256;

    /// A part of a large piece.
    ///
    /// @param isLast whether it completes a piece that was the last one
    /// @param row the vShard's row when the piece was copied
    /// @param mark its mark at that time
    private record Part(
            Remembered content, boolean isLast, @Nullable ShardRow row, @Nullable ShardRow mark) {}

    /// A copy in progress.
    ///
    /// @param sent names of the session writes whose results were copied
    /// @param parts what is left to send of a large piece
    private record Open(
            long attempt, ShardedStateMachine.Copy copy, Set<Bytes> sent, ArrayDeque<Part> parts) {}

    private final TreeMap<VShardId, Open> copies = new TreeMap<>();

    // vShards whose last copy has failed, until their move has seen that
    private final Set<VShardId> unloadable = new TreeSet<>();

    /// Ends a copy whose data the target could not load. The move then asks for the row, and is
    /// cancelled.
    ShardCopied failed(CopyShard request, SessionedMachine sessions) {
        close(copies.remove(request.vshard()));
        unloadable.add(request.vshard());
        return answer(request, Status.LOST, sessions);
    }

    /// Answers a request for the next piece; null if it only ends the copy.
    @Nullable ShardCopied next(CopyShard request, SessionedMachine sessions) {
        VShardId vshard = request.vshard();
        if (request.number() == CopyShard.END) {
            close(copies.remove(vshard));
            return null;
        }
        if (!(sessions.machine() instanceof ShardedStateMachine machine)
                || !machine.isMovable()
                || unloadable.remove(vshard)) {
            return answer(request, Status.UNSUPPORTED, sessions);
        }
        if (request.number() == CopyShard.ONLY_ROW) {
            return answer(request, Status.COPIED, sessions);
        }
        Open open = copies.get(vshard);
        if (request.number() == CopyShard.FIRST) {
            close(copies.remove(vshard));
            open =
                    new Open(
                            request.attempt(),
                            machine.copy(vshard),
                            new HashSet<>(),
                            new ArrayDeque<>());
            copies.put(vshard, open);
            if (request.move() != null) {
                open.copy().belongsTo(request.move());
            }
        } else if (open == null || open.attempt() != request.attempt()) {
            // the machine was closed and opened again: what has changed meanwhile is not known
            return answer(request, Status.LOST, sessions);
        }
        ShardCopied next =
                open.parts().isEmpty()
                        ? nextPiece(request, sessions, open)
                        : nextPart(request, sessions, open);
        return open.copy().isBehind() ? next.behind() : next;
    }

    private static ShardCopied nextPiece(CopyShard request, SessionedMachine sessions, Open open) {
        VShardId vshard = request.vshard();
        List<Remembered> results = new ArrayList<>();
        int bytes = results(request, sessions, open, results);
        ShardedStateMachine.Piece piece = open.copy().next(Math.max(1, request.bytesMax() - bytes));
        boolean isLast = piece.isLast() && bytes < request.bytesMax();
        int partBytes = Math.max(PART_BYTES_MIN, request.bytesMax());
        if ((long) bytes + piece.content().length()
                <= Math.min(UNSPLIT_BYTES_MAX, (long) SPLIT_FACTOR * partBytes)) {
            return copied(request, sessions, piece.content(), results, isLast);
        }
        ShardTable shards = sessions.shards();
        Iterator<Remembered> parts =
                LoadParts.split(vshard, piece.content(), results, partBytes).iterator();
        while (parts.hasNext()) {
            Remembered part = parts.next();
            open.parts()
                    .add(
                            new Part(
                                    part,
                                    isLast && !parts.hasNext(),
                                    shards.row(vshard),
                                    shards.markOf(vshard)));
        }
        return nextPart(request, sessions, open);
    }

    private static ShardCopied nextPart(CopyShard request, SessionedMachine sessions, Open open) {
        Part part = open.parts().remove();
        ShardRow mark = sessions.shards().markOf(request.vshard());
        // a piece from before a freeze or mark may lack writes, so no hand-over may rely on it
        boolean isCurrent =
                Objects.equals(part.row(), sessions.shards().row(request.vshard()))
                        && (mark == null || mark.equals(part.mark()));
        return copied(
                request,
                sessions,
                Bytes.EMPTY,
                List.of(part.content()),
                part.isLast() && isCurrent);
    }

    private static ShardCopied copied(
            CopyShard request,
            SessionedMachine sessions,
            Bytes piece,
            List<Remembered> results,
            boolean isLast) {
        return new ShardCopied(
                request.group(),
                request.vshard(),
                request.attempt(),
                Status.COPIED,
                sessions.shards().row(request.vshard()),
                piece,
                results,
                isLast);
    }

    /// Adds results that were not copied yet.
    ///
    /// @return their size
    private static int results(
            CopyShard request, SessionedMachine sessions, Open open, List<Remembered> results) {
        int bytes = 0;
        for (Remembered result : sessions.resultsOf(request.vshard())) {
            if (bytes >= request.bytesMax()) {
                break;
            }
            if (!LoadParts.isPart(result) && open.sent().add(result.name())) {
                results.add(result);
                bytes += result.name().length() + result.result().length();
            }
        }
        return bytes;
    }

    private static ShardCopied answer(CopyShard request, Status status, SessionedMachine sessions) {
        return new ShardCopied(
                request.group(),
                request.vshard(),
                request.attempt(),
                status,
                sessions.shards().row(request.vshard()),
                Bytes.EMPTY,
                List.of(),
                /* isLast= */ false);
    }

    private static void close(@Nullable Open open) {
        if (open != null) {
            open.copy().close();
        }
    }

    /// Ends all copies.
    void close() {
        copies.values().forEach(ShardCopies::close);
        copies.clear();
    }
}
