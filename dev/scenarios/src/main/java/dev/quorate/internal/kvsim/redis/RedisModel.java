package dev.quorate.internal.kvsim.redis;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What Redis would store and reply, for the commands of [CommandMix]. Shares no code with the
/// store. Replies are in the notation of [RespChannel].
public final class RedisModel {
    public static final String NIL = "nil";
    public static final String OK = "+OK";

    /// The only database beside that of the clients. Its keys have this prefix in the model.
    static final String OTHER_DATABASE = "5";

    /// Moves the head of a list to another one, and counts that.
    static final String MOVE_SCRIPT =
            "local v = redis.call('lpop', KEYS[1]) if v then redis.call('rpush', KEYS[2], v)"
                    + " redis.call('incr', KEYS[3]) end return v";

    /// Like [#MOVE_SCRIPT], but declares only the first key.
    static final String UNDECLARED_SCRIPT =
            MOVE_SCRIPT.replace("KEYS[2]", "ARGV[1]").replace("KEYS[3]", "ARGV[2]");

    /// Writes, and then replies like a node that has refused the command.
    static final String REFUSING_SCRIPT =
            "redis.call('incr', KEYS[1]) return redis.error_reply('TRYAGAIN by script')";

    /// Sets a string to the value of another one.
    static final String ASSIGNING_SCRIPT =
            "return redis.call('set', KEYS[1], redis.call('get', KEYS[2]) or 'none')";

    /// The reply of Redis 7.0 to `DUMP` of the list `a`, `-5000`, `a`, with a character for each
    /// byte.
    static final String LIST_PAYLOAD =
            new String(
                    HexFormat.of()
                            .parseHex(
                                    "12010211110000000300816102f178ec03816102ff0a00daa0130c601b3a30"),
                    StandardCharsets.ISO_8859_1);

    /// The content of a key. Items of hashes, sorted sets and streams are `name,value`.
    ///
    /// @param isInOrder whether it is a hash that returns its fields in the order of insertion
    public record Value(List<String> items, long expiryMicros, boolean isInOrder) {
        Value(List<String> items, long expiryMicros) {
            this(items, expiryMicros, /* isInOrder= */ false);
        }
    }

    private final Map<String, Value> keys;
    private final long nowMicros;

    /// @param keys changed by writes; expired keys remain in it, and are ignored
    public RedisModel(Map<String, Value> keys, long nowMicros) {
        this.keys = keys;
        this.nowMicros = nowMicros;
    }

    /// Executes a command, or those of a transaction.
    public String execute(List<List<String>> commands) {
        List<String> replies = new ArrayList<>();
        String prefix = "";
        for (List<String> words : commands) {
            if (words.getFirst().equals("select")) {
                prefix = words.getLast().equals(OTHER_DATABASE) ? OTHER_DATABASE : "";
                replies.add(OK);
            } else {
                List<String> named = new ArrayList<>(words);
                named.set(1, prefix + words.get(1));
                replies.add(reply(named));
            }
        }
        return commands.size() == 1 ? replies.getFirst() : array(replies);
    }

    /// Number of keys that have not expired.
    public int size() {
        return (int) keys.keySet().stream().filter(key -> live(key) != null).count();
    }

    private @Nullable Value live(String key) {
        Value value = keys.get(key);
        return value != null && value.expiryMicros() > nowMicros ? value : null;
    }

    private String reply(List<String> words) {
        String name = words.getFirst();
        String key = words.get(1);
        List<String> arguments = words.subList(2, words.size());
        Value old = live(key);
        return switch (name) {
            case "eval" -> script(key, arguments.subList(1, arguments.size()));
            case "set" -> {
                long expiry = arguments.size() > 1 ? after(arguments.get(2)) : Long.MAX_VALUE;
                keys.put(key, new Value(List.of(arguments.getFirst()), expiry));
                yield OK;
            }
            case "exists" -> count(old != null);
            case "del" -> count(old != null && keys.remove(key) != null);
            case "pexpire" -> {
                if (old != null) {
                    keys.put(
                            key,
                            new Value(old.items(), after(arguments.getFirst()), old.isInOrder()));
                }
                yield count(old != null);
            }
            case "rename" -> {
                if (old == null) {
                    yield "-ERR";
                }
                keys.remove(key);
                keys.put(arguments.getFirst(), old);
                yield OK;
            }
            case "rpoplpush" -> {
                String moved = reply(List.of("rpop", key));
                if (old != null) {
                    // a list that is rotated keeps its expiry, also with one element
                    if (key.equals(arguments.getFirst())) {
                        keys.putIfAbsent(key, new Value(List.of(), old.expiryMicros()));
                    }
                    reply(List.of("lpush", arguments.getFirst(), moved));
                }
                yield moved;
            }
            case "move" -> {
                boolean moves = old != null && live(OTHER_DATABASE + key) == null;
                if (moves) {
                    keys.put(OTHER_DATABASE + key, keys.remove(key));
                }
                yield count(moves);
            }
            case "restore" -> restore(key, arguments);
            case "blpop", "mget", "mset", "msetnx", "unlink", "copy", "pfcount", "pfmerge" ->
                    onKeys(name, words.subList(1, words.size()));
            default -> onValue(name, key, arguments);
        };
    }

    private String onValue(String name, String key, List<String> arguments) {
        Value old = live(key);
        List<String> before = old == null ? List.of() : old.items();
        List<String> items = new ArrayList<>(before);
        if (name.equals("smembers")
                && items.size() <= 512
                && items.stream().allMatch(item -> item.matches("[0-9]+"))) {
            items.sort(Comparator.comparingLong(Long::parseLong));
            return array(items);
        }
        String reply = onItems(name, items, arguments);
        boolean isInOrder =
                items.size() <= 128 && (old == null ? name.equals("hset") : old.isInOrder());
        if (name.equals("hset") && !isInOrder) {
            Collections.sort(items);
        }
        if (items.isEmpty() && old != null) {
            keys.remove(key);
        } else if (!items.equals(before)) {
            keys.put(
                    key,
                    new Value(items, old == null ? Long.MAX_VALUE : old.expiryMicros(), isInOrder));
        }
        return reply;
    }

    private String restore(String key, List<String> arguments) {
        if (live(key) != null && !arguments.contains("replace")) {
            return "-BUSYKEY Target key name already exists.";
        }
        String millis = arguments.getFirst();
        keys.put(
                key,
                new Value(
                        List.of("a", "-5000", "a"),
                        millis.equals("0") ? Long.MAX_VALUE : after(millis)));
        return OK;
    }

    /// The elements of HyperLogLogs. They are so few that their count is exact.
    private List<String> union(List<String> names) {
        return names.stream()
                .map(this::live)
                .filter(Objects::nonNull)
                .flatMap(value -> value.items().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private String onKeys(String name, List<String> words) {
        String first = words.getFirst();
        return switch (name) {
            case "blpop" ->
                    words.subList(0, words.size() - 1).stream()
                            .filter(key -> live(key) != null)
                            .findFirst()
                            .map(key -> array(List.of(key, reply(List.of("lpop", key)))))
                            .orElse(NIL);
            case "mget" -> array(words.stream().map(key -> reply(List.of("get", key))).toList());
            case "pfcount" -> ":" + union(words).size();
            case "pfmerge" -> {
                Value old = live(first);
                keys.put(
                        first,
                        new Value(union(words), old == null ? Long.MAX_VALUE : old.expiryMicros()));
                yield OK;
            }
            case "unlink" ->
                    ":"
                            + words.stream()
                                    .filter(key -> reply(List.of("del", key)).equals(":1"))
                                    .count();
            case "copy" -> {
                Value source = live(first);
                if (source != null) {
                    keys.put(words.get(1), source);
                }
                yield first.equals(words.get(1)) ? "-ERR" : count(source != null);
            }
            default -> {
                boolean sets =
                        name.equals("mset") || (live(first) == null && live(words.get(2)) == null);
                if (sets) {
                    reply(List.of("set", first, words.get(1)));
                    reply(List.of("set", words.get(2), words.get(3)));
                }
                yield name.equals("mset") ? OK : count(sets);
            }
        };
    }

    private long after(String millis) {
        return nowMicros + Long.parseLong(millis) * 1_000;
    }

    private String script(String text, List<String> names) {
        if (text.equals(REFUSING_SCRIPT)) {
            reply(List.of("incrby", names.getFirst(), "1"));
            return "-TRYAGAIN by script";
        }
        if (text.equals(ASSIGNING_SCRIPT)) {
            String value =
                    live(names.get(1)) == null ? "none" : reply(List.of("get", names.get(1)));
            return reply(List.of("set", names.getFirst(), value));
        }
        String moved = reply(List.of("lpop", names.get(0)));
        if (!moved.equals(NIL)) {
            reply(List.of("rpush", names.get(1), moved));
            reply(List.of("incrby", names.get(2), "1"));
        }
        return moved;
    }

    private static String onItems(String name, List<String> items, List<String> arguments) {
        String first = arguments.isEmpty() ? "" : arguments.getFirst();
        int size = items.size();
        return switch (name) {
            case "get" -> size == 0 ? NIL : items.getFirst();

            case "pfadd" -> {
                items.addAll(
                        arguments.stream().filter(one -> !items.contains(one)).distinct().toList());
                Collections.sort(items);
                yield count(items.size() > size);
            }
            case "append" -> {
                items.add((size == 0 ? "" : items.removeFirst()) + first);
                yield ":" + items.getFirst().length();
            }
            case "strlen", "setrange", "getrange" -> onRange(name, items, arguments);
            case "incrby" -> {
                items.add(
                        Long.toString(
                                (size == 0 ? 0 : Long.parseLong(items.removeFirst()))
                                        + Long.parseLong(first)));
                yield ":" + items.getFirst();
            }
            case "rpush" -> {
                items.addAll(arguments);
                yield ":" + items.size();
            }
            case "lpush" -> {
                items.addAll(0, arguments.reversed());
                yield ":" + items.size();
            }
            case "lpop", "getdel" -> size == 0 ? NIL : items.removeFirst();
            case "rpop" -> size == 0 ? NIL : items.removeLast();
            case "lindex" ->
                    Integer.parseInt(first) < size ? items.get(Integer.parseInt(first)) : NIL;
            case "lset" -> {
                if (Integer.parseInt(first) >= size) {
                    yield "-ERR";
                }
                items.set(Integer.parseInt(first), arguments.get(1));
                yield OK;
            }
            case "ltrim" -> {
                items.subList(0, Math.min(size, Integer.parseInt(first))).clear();
                yield OK;
            }
            case "llen", "scard", "hlen", "zcard", "xlen" -> ":" + size;
            case "lrange", "smembers", "hgetall", "zrange" -> array(items);
            case "sadd" -> {
                items.removeAll(arguments);
                items.addAll(arguments);
                Collections.sort(items);
                yield ":" + (items.size() - size);
            }
            case "sismember" -> count(items.contains(first));
            case "srem" -> count(items.remove(first));
            default -> onPairs(name, items, arguments);
        };
    }

    private static String onRange(String name, List<String> items, List<String> arguments) {
        String old = items.isEmpty() ? "" : items.getFirst();
        if (name.equals("strlen")) {
            return ":" + old.length();
        }
        int from = Integer.parseInt(arguments.getFirst());
        if (name.equals("getrange")) {
            int end = Math.min(old.length(), Integer.parseInt(arguments.getLast()) + 1);
            return from < end ? old.substring(from, end) : "";
        }
        String part = arguments.getLast();
        StringBuilder text = new StringBuilder(old);
        text.setLength(Math.max(old.length(), from + part.length()));
        items.clear();
        items.add(text.replace(from, from + part.length(), part).toString());
        return ":" + text.length();
    }

    private static String onPairs(String name, List<String> items, List<String> arguments) {
        return switch (name) {
            case "hset" -> put(items, arguments.get(0), arguments.get(1));
            case "zadd" -> {
                String added = put(items, arguments.get(1), arguments.get(0));
                Collections.sort(items);
                items.sort(Comparator.comparingLong(item -> Long.parseLong(valueOf(item))));
                yield added;
            }
            case "hdel", "zrem" ->
                    count(items.removeIf(item -> nameOf(item).equals(arguments.getFirst())));
            case "hget", "zscore" ->
                    items.stream()
                            .filter(item -> nameOf(item).equals(arguments.getFirst()))
                            .map(RedisModel::valueOf)
                            .findFirst()
                            .orElse(NIL);
            case "zpopmin" -> array(items.isEmpty() ? List.of() : List.of(items.removeFirst()));
            case "xadd" -> {
                String id = arguments.get(2);
                if (!items.isEmpty()
                        && Long.parseLong(nameOf(items.getLast())) >= Long.parseLong(id)) {
                    yield "-ERR";
                }
                items.add(id + "," + array(arguments.subList(3, 5)));
                items.subList(0, Math.max(0, items.size() - Integer.parseInt(arguments.get(1))))
                        .clear();
                yield id + "-0";
            }
            case "xrange" ->
                    array(
                            items.stream()
                                    .map(item -> array(List.of(nameOf(item) + "-0", valueOf(item))))
                                    .toList());
            default -> throw new IllegalArgumentException("the model lacks " + name);
        };
    }

    private static String put(List<String> items, String name, String value) {
        int at = items.stream().map(RedisModel::nameOf).toList().indexOf(name);
        if (at < 0) {
            items.add(name + "," + value);
        } else {
            items.set(at, name + "," + value);
        }
        return count(at < 0);
    }

    private static String nameOf(String item) {
        return item.substring(0, item.indexOf(','));
    }

    private static String valueOf(String item) {
        return item.substring(item.indexOf(',') + 1);
    }

    private static String count(boolean isOne) {
        return isOne ? ":1" : ":0";
    }

    public static String array(List<String> items) {
        return "[" + String.join(",", items) + "]";
    }
}
