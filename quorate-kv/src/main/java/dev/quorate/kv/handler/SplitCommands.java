package dev.quorate.kv.handler;

import dev.quorate.kv.command.Reply;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Divides commands with several keys among vShards, for clients that do not know about slots.
///
/// The keys of one vShard are read or written together; the parts of different vShards take effect
/// independently of each other.
final class SplitCommands {
    private SplitCommands() {}

    /// Makes the reply from those of the parts.
    interface Join {
        /// Joins the replies.
        ///
        /// @param positions for each part, the numbers of its keys in the request
        Reply of(List<List<Integer>> positions, List<Reply> replies);
    }

    /// Plans a command whose arguments are keys, each with the same number of values.
    static Plan plan(DataRequests requests, CommandSpec spec, List<Bytes> request, Join join)
            throws RefusedException {
        int step = spec.keySpec().fixed().step();
        if ((request.size() - 1) % step != 0) {
            throw RefusedException.arity(spec.name());
        }
        List<Bytes> keys = spec.keys(request);
        TreeMap<Integer, List<Integer>> positions = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            int vshard = KeySlot.vshardOf(keys.get(i).toByteArray()).value();
            positions.computeIfAbsent(vshard, _ -> new ArrayList<>()).add(i);
        }
        List<Plan.OnShard> parts = new ArrayList<>();
        for (Map.Entry<Integer, List<Integer>> own : positions.entrySet()) {
            List<Bytes> words = new ArrayList<>(request.subList(0, 1));
            for (int key : own.getValue()) {
                words.addAll(request.subList(1 + key * step, 1 + (key + 1) * step));
            }
            parts.add(Plan.of(own.getKey() * KeySlot.PER_VSHARD, requests.step(spec, words)));
        }
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        return new Plan.Split(parts, replies -> join.of(List.copyOf(positions.values()), replies));
    }

    static Reply sum(List<Reply> replies) {
        long sum = 0;
        for (Reply reply : replies) {
            sum += reply instanceof Reply.Int(long count) ? count : 0;
        }
        return new Reply.Int(sum);
    }

    /// Puts the values of all parts into the order of the request.
    static Reply values(List<List<Integer>> positions, List<Reply> replies) {
        int count = positions.stream().mapToInt(List::size).sum();
        List<Reply> values = new ArrayList<>(Collections.nCopies(count, Reply.NIL));
        for (int part = 0; part < replies.size(); part++) {
            if (replies.get(part) instanceof Reply.Sequence(List<Reply> own)) {
                for (int i = 0; i < own.size(); i++) {
                    values.set(positions.get(part).get(i), own.get(i));
                }
            }
        }
        return new Reply.Sequence(values);
    }
}
