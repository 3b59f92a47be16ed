package dev.quorate.internal.kv.pubsub;

import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.kv.command.Database;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The setting `notify-keyspace-events`: which changes of keys are published as messages.
///
/// @param text letters of [#LETTERS], in this order; empty for none
public record KeyspaceEvents(String text) {
    static final KeyspaceEvents NONE = new KeyspaceEvents("");

    /// `K` and `E` choose the channels, the others the kinds of events. Those of `e`, `d` and `m`
    /// never happen here.
    private static final String LETTERS = "g$lshzxetdKEmn";

    /// What the letter `A` stands for.
    private static final String ALL = "g$lshzxetd";

    /// Receives the messages about a change.
    interface Receiver {
        void message(Bytes channel, Bytes content);
    }

    /// Parses a value of `notify-keyspace-events`.
    ///
    /// @throws RefusedException if a letter is unknown
    public static KeyspaceEvents parse(String letters) throws RefusedException {
        String wanted = letters.replace("A", ALL);
        if (!wanted.chars().allMatch(letter -> LETTERS.indexOf(letter) >= 0)) {
            throw RefusedException.because(
                    "ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events')"
                            + " - Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
        }
        StringBuilder text = new StringBuilder();
        LETTERS.chars()
                .filter(letter -> wanted.indexOf(letter) >= 0)
                .forEach(text::appendCodePoint);
        return new KeyspaceEvents(text.toString().replace(ALL, "A"));
    }

    /// Whether a subscription may receive events.
    static boolean mayReach(Topic topic, Bytes name) {
        String start = "__key";
        for (int i = 0; i < start.length(); i++) {
            if (i == name.length() || name.at(i) != start.charAt(i)) {
                return topic == Topic.PATTERN
                        && i < name.length()
                        && "*?[\\".indexOf(name.at(i)) >= 0;
            }
        }
        return topic != Topic.SHARD_CHANNEL;
    }

    /// Passes on the messages about a change.
    void visit(Change change, Receiver receiver) {
        boolean hasAll = text.startsWith("A");
        int database = Database.of(change.key()).number();
        Bytes key = Database.named(change.key());
        for (String event : change.content().toUtf8().split(",", -1)) {
            KeyEvent known = KeyEvent.named(event);
            if (known == null ? !hasAll : !includes(known.letter())) {
                continue;
            }
            Bytes name = Bytes.utf8(event);
            if (text.indexOf('K') >= 0) {
                receiver.message(channel("__keyspace@" + database + "__:", key), name);
            }
            if (text.indexOf('E') >= 0) {
                receiver.message(channel("__keyevent@" + database + "__:", name), key);
            }
        }
    }

    private boolean includes(char letter) {
        return text.indexOf(letter) >= 0 || (text.startsWith("A") && ALL.indexOf(letter) >= 0);
    }

    private static Bytes channel(String prefix, Bytes name) {
        byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] joined = Arrays.copyOf(start, start.length + name.length());
        name.asBuffer().get(joined, start.length, name.length());
        return Bytes.wrap(joined);
    }
}
