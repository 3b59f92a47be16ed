package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.service.ChangeHistory;
import dev.quorate.internal.service.KeyHistory;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The latest changes of a group's keys, their events, and messages. They become visible when their
/// entry is written.
public final class KeyChanges {
    /// Small, because a node may have a thousand groups.
    private static final int BYTES_MAX = 64 << 10;

    /// Size of the events, and of the messages, that are kept for nodes that follow them.
    public static final int BURST_BYTES_MAX = 32 << 20;

    /// What one node has read is kept for this long for the others.
    private static final long READ_MICROS = 2_000_000;

    /// What no node has read is kept until none has asked for this long.
    private static final long UNASKED_MICROS = 30_000_000;

    private final int burstBytesMax;
    private KeyHistory history;
    private Recent changes;
    private Recent events;
    private Recent messages;
    private LostChannels lost;
    private KeyHistory entityHistory;
    private Recent entities;
    private boolean hasEntities;
    private int share = 1;
    private Function<Bytes, List<KeyEvent>> cause = _ -> List.of(KeyEvent.EXPIRED);
    private long index;
    private long stampMicros;

    /// Size of the values that the entry has set so far, as far as they are reported.
    private long valueBytes;

    /// A history, and what was not written yet.
    private static final class Recent {
        private final List<Change> unwritten = new ArrayList<>();
        private final ChangeHistory history;

        /// What is kept outside of bursts.
        private final int usualBytes;

        private boolean isFollowed;

        /// The index after which the last query has asked.
        private long readIndex;

        /// Log time of the first write since that query; 0 before it.
        private long unaskedMicros;

        Recent(ChangeHistory history, int usualBytes) {
            this.history = history;
            this.usualBytes = usualBytes;
        }

        Bytes after(long index, long applied) {
            isFollowed = true;
            readIndex = index;
            unaskedMicros = 0;
            return history.after(index, null, applied).encode();
        }

        void truncate(int size) {
            unwritten.subList(size, unwritten.size()).clear();
        }

        void written(long writtenIndex, long nowMicros) {
            for (Change change : unwritten) {
                if (change.index() <= writtenIndex) {
                    history.add(change);
                }
            }
            unwritten.clear();
            unaskedMicros = unaskedMicros == 0 ? nowMicros : unaskedMicros;
            isFollowed &= nowMicros - unaskedMicros < UNASKED_MICROS;
            if (isFollowed) {
                history.dropBefore(nowMicros - READ_MICROS, readIndex, usualBytes);
            } else {
                history.dropBefore(Long.MAX_VALUE, Long.MAX_VALUE, usualBytes);
            }
        }
    }

    public KeyChanges() {
        this(BURST_BYTES_MAX);
    }

    /// @param burstBytesMax in the place of [#BURST_BYTES_MAX]
    public KeyChanges(int burstBytesMax) {
        this.burstBytesMax = burstBytesMax;
        begin(0);
    }

    /// Starts again: the changes up to an index are not known.
    public void begin(long appliedIndex) {
        history = new KeyHistory(appliedIndex, BYTES_MAX);
        changes = new Recent(history.recent(), Integer.MAX_VALUE);
        events = new Recent(new ChangeHistory(appliedIndex, burstBytesMax), BYTES_MAX);
        entityHistory = new KeyHistory(appliedIndex, ChangeHistory.BYTES_MAX);
        entityHistory.share(share);
        entities = new Recent(entityHistory.recent(), Integer.MAX_VALUE);
        lost = new LostChannels(appliedIndex);
        messages =
                new Recent(
                        new ChangeHistory(appliedIndex, burstBytesMax, lost::add),
                        ChangeHistory.BYTES_MAX);
    }

    /// Whether a watch of a key or an entity has asked this replica.
    boolean isWatched() {
        return history.isWatched() || entityHistory.isWatched();
    }

    /// Appends the histories of keys and entities.
    void write(BytesWriter out) {
        history.write(out);
        entityHistory.write(out);
    }

    /// Continues the histories from [#write], directly after [#begin].
    void read(BytesReader in) {
        history = KeyHistory.read(in, BYTES_MAX);
        changes = new Recent(history.recent(), Integer.MAX_VALUE);
        entityHistory = KeyHistory.read(in, ChangeHistory.BYTES_MAX);
        entities = new Recent(entityHistory.recent(), Integer.MAX_VALUE);
    }

    /// The following changes belong to this entry.
    public void next(long entryIndex, long entryMicros) {
        index = entryIndex;
        stampMicros = entryMicros;
        cause = _ -> List.of(KeyEvent.EXPIRED);
        valueBytes = 0;
    }

    /// The following changes are made by a command of the entry. Those before it are expired keys.
    void emits(Function<Bytes, List<KeyEvent>> eventsOfKey) {
        cause = eventsOfKey;
    }

    /// The numbers of unwritten changes, events and messages at some moment.
    record Position(int changes, int events, int messages) {}

    Position position() {
        return new Position(
                changes.unwritten.size(), events.unwritten.size(), messages.unwritten.size());
    }

    /// Drops what the present entry has added since.
    void rollBack(Position to) {
        changes.truncate(to.changes());
        events.truncate(to.events());
        messages.truncate(to.messages());
    }

    /// @param isNew whether the event `new` precedes those of the command
    void set(Bytes key, Cell cell, boolean isNew) {
        boolean isReported = !cell.isCollection() && valueBytes <= BYTES_MAX;
        Bytes content = isReported ? ChangeContent.set(cell.value()) : ChangeContent.SET_LARGE;
        valueBytes += content.length();
        List<KeyEvent> caused = cause.apply(key);
        add(
                key,
                content,
                isNew ? Stream.concat(Stream.of(KeyEvent.NEW), caused.stream()).toList() : caused);
    }

    void removed(Bytes key) {
        List<KeyEvent> caused = cause.apply(key);
        add(
                key,
                ChangeContent.REMOVED,
                (caused.isEmpty() ? KeyEvent.DEL : caused.getFirst()).ofRemoval());
    }

    /// The present entry removes keys of a vShard that another group owns.
    public void removed(VShardId vshard) {
        history.removed(vshard, index);
        entityHistory.removed(vshard, index);
    }

    /// Starts to send the changes of a vShard to its next owner.
    public KeyHistory.Export export(VShardId vshard, ShardedStateMachine.Move move) {
        return history.export(vshard, move);
    }

    /// The present entry carries a part of another group's [#export].
    public void receive(Bytes part) {
        history.receive(part, index);
    }

    /// Lets moves carry the events of entities.
    public void includeEntities() {
        hasEntities = true;
    }

    /// See [KeyHistory#share].
    public void shareOfEntities(int groups) {
        share = groups;
        entityHistory.share(groups);
    }

    /// The written events of entities.
    public KeyHistory ofEntities() {
        return entityHistory;
    }

    /// Like [#export] for these events; null if the program has no entities.
    public KeyHistory.@Nullable Export exportEntities(
            VShardId vshard, ShardedStateMachine.Move move) {
        return hasEntities ? entityHistory.export(vshard, move) : null;
    }

    /// Like [#receive] for these events.
    public void receiveEntities(Bytes part) {
        entityHistory.receive(part, index);
    }

    private void add(Bytes key, Bytes content, List<KeyEvent> caused) {
        changes.unwritten.add(new Change(index, stampMicros, key, content));
        if (!caused.isEmpty()) {
            String names =
                    caused.size() == 1
                            ? caused.getFirst().text()
                            : caused.stream().map(KeyEvent::text).collect(Collectors.joining(","));
            events.unwritten.add(new Change(index, stampMicros, key, Bytes.utf8(names)));
        }
    }

    /// A message to the subscribers of a channel.
    void published(Bytes channel, Bytes message) {
        messages.unwritten.add(new Change(index, stampMicros, channel, message));
    }

    /// Whether the present entry has published a message.
    public boolean hasPublished() {
        return !messages.unwritten.isEmpty() && messages.unwritten.getLast().index() == index;
    }

    /// What a change is reported as. Log entries contain the ordinals.
    public enum Feed {
        CHANGES,
        EVENTS,
        MESSAGES,
        ENTITIES
    }

    private Recent of(Feed feed) {
        return switch (feed) {
            case CHANGES -> changes;
            case EVENTS -> events;
            case MESSAGES -> messages;
            case ENTITIES -> entities;
        };
    }

    /// Removes and returns what was not written yet, for the commit of a transaction.
    public List<Change> take(Feed feed) {
        List<Change> taken = List.copyOf(of(feed).unwritten);
        of(feed).truncate(0);
        return taken;
    }

    /// The present entry contains an entity's event, or something that a transaction has
    /// [taken][#take].
    public void replay(Feed feed, Bytes key, Bytes content) {
        of(feed).unwritten.add(new Change(index, stampMicros, key, content));
    }

    /// The entries up to an index were written; later ones are applied again.
    public void written(long writtenIndex) {
        changes.written(writtenIndex, stampMicros);
        events.written(writtenIndex, stampMicros);
        messages.written(writtenIndex, stampMicros);
        for (Change change : entities.unwritten) {
            if (change.index() <= writtenIndex && EventContent.isErasure(change.content())) {
                forgetBefore(change);
            }
        }
        entities.written(writtenIndex, stampMicros);
    }

    /// A watch from an old position must not get the messages of an erased entity (rule V11).
    private void forgetBefore(Change erasure) {
        entityHistory.forget(
                erasure.key(),
                event ->
                        event.stampMicros() <= erasure.stampMicros()
                                && !EventContent.isErasure(event.content())
                                && EventContent.typeOf(event.content())
                                        .equals(EventContent.typeOf(erasure.content())));
    }

    /// Drops the events of erasures, which have their keys.
    public void forgetErasures() {
        entityHistory.removeHidden();
        entityHistory.forget(event -> EventContent.isErasure(event.content()));
    }

    /// The written changes of keys.
    public KeyHistory ofKeys() {
        return history;
    }

    /// The encoded report of the events after an index.
    ///
    /// @throws dev.quorate.api.NotYet if there are none
    public Bytes eventsAfter(long after, long applied) {
        return events.after(after, applied);
    }

    /// The encoded report for messages.
    ///
    /// @param namesLost whether those that are not kept any more are reported as placeholders
    public Bytes messagesAfter(long after, boolean namesLost, long applied) {
        Bytes kept = messages.after(after, applied);
        long begins = messages.history.begins();
        return namesLost && after < begins ? lost.between(after, begins).encode() : kept;
    }

    /// The index of the last message.
    public long lastMessage() {
        return messages.history.latest();
    }
}
