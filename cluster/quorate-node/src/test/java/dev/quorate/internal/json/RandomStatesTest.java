package dev.quorate.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.UnloadableState;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.service.WorkingKey;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.message.Read;
import dev.quorate.node.Json;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A replica that loads its saved state after each random command gives the replies of one that
/// never does, unless a save has reported why it cannot.
class RandomStatesTest {
    /// What the logs of earlier cluster versions have in place of [DataVersion#of].
    private static final Map<Integer, Integer> OLD_FIELDS =
            Map.of(ClusterVersion.V5, 0x4000_0001, ClusterVersion.V6, 0x5000_0001);

    private static final List<String> PIECES =
            List.of("", "a", "é", "😀", "\ud800", "\udc00", "\\", "ud800", "\"", "\0", "\uffff");
    private static final Service<Edit, Void, String> SERVICE =
            Json.service("shelves", Shelves::new);

    private final List<String> reports = new ArrayList<>();

    /// What a command puts into a second place.
    enum Sharing {
        NOTHING,
        IMMUTABLE,
        IDENTIFIED,
        BEAN,
        LIST,
        MAP,
        ARRAY,
        ATOMIC,
        RECORD
    }

    static final class Tally {
        public long count;
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Owner {
        public List<String> notes = new ArrayList<>();
    }

    record Label(String text, List<String> parts) {
        Label {
            parts = List.copyOf(parts);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // boxes are not compared
    record Box(
            Label label,
            Owner owner,
            Optional<Tally> tally,
            List<String> list,
            Map<String, Long> map,
            long[] array,
            AtomicLong atomic) {
        static Box of(String text) {
            return new Box(
                    new Label(text, List.of(text)),
                    new Owner(),
                    Optional.of(new Tally()),
                    new ArrayList<>(),
                    text.length() % 2 == 0 ? new TreeMap<>() : new LinkedHashMap<>(),
                    new long[1],
                    new AtomicLong());
        }

        Box sharing(Sharing part, Box other) {
            return part == Sharing.RECORD
                    ? other
                    : new Box(
                            (part == Sharing.IMMUTABLE ? other : this).label,
                            (part == Sharing.IDENTIFIED ? other : this).owner,
                            (part == Sharing.BEAN ? other : this).tally,
                            (part == Sharing.LIST ? other : this).list,
                            (part == Sharing.MAP ? other : this).map,
                            (part == Sharing.ARRAY ? other : this).array,
                            (part == Sharing.ATOMIC ? other : this).atomic);
        }

        String add(String text) {
            owner.notes.add(text);
            list.add(text);
            map.merge(text, 1L, Long::sum);
            return List.of(
                            label,
                            owner.notes,
                            ++tally.orElseThrow().count,
                            list,
                            map,
                            ++array[0],
                            atomic.incrementAndGet())
                    .toString();
        }
    }

    record Edit(String text, int box, Sharing sharing) {}

    static final class Shelves
            implements TransactionalState<Edit, Void, String, Map<String, Map<Label, Box>>> {
        private final Map<String, Map<Label, Box>> shelves = new HashMap<>();

        @Override
        public String apply(ServiceCommand<Edit> command) {
            Edit edit = command.command();
            Map<Label, Box> shelf =
                    shelves.computeIfAbsent(command.key(), _ -> new LinkedHashMap<>());
            Box fresh = Box.of(edit.text());
            Box used =
                    shelf.isEmpty()
                            ? fresh
                            : List.copyOf(shelf.values()).get(edit.box() % shelf.size());
            shelf.putIfAbsent(fresh.label(), fresh.sharing(edit.sharing(), used));
            return used.add(edit.text());
        }

        @Override
        public String query(String key, Void unused) {
            return key;
        }

        @Override
        public Map<String, Map<Label, Box>> save() {
            return shelves;
        }

        @Override
        public Map<String, Map<Label, Box>> save(String key) {
            return Map.of(key, shelves.get(key));
        }

        @Override
        public void load(Map<String, Map<Label, Box>> saved) {
            add(saved);
        }

        @Override
        public void add(Map<String, Map<Label, Box>> saved) {
            shelves.putAll(saved);
        }

        @Override
        public Collection<String> keys() {
            return shelves.keySet();
        }

        @Override
        public void remove(String key) {
            shelves.remove(key);
        }
    }

    @ParameterizedTest
    @EnumSource
    void sharingIsReportedExactlyIfALoadChangesReplies(Sharing sharing) {
        boolean differs = differsAfterLoads(sharing, List.of("a", "b", "cd"));

        assertThat(differs).isEqualTo(sharing.compareTo(Sharing.BEAN) >= 0);
        assertThat(!reports.isEmpty()).as("%s", reports).isEqualTo(differs);
        assertThat(reports)
                .allMatch(report -> report.contains("service shelves") && report.contains("Box."));
    }

    @Test
    void anyTextLoadsAsItWas() {
        assertThat(differsAfterLoads(Sharing.NOTHING, PIECES)).isFalse();
        assertThat(reports).isEmpty();
    }

    @Test
    void aLargeStateWithHalfAPairKeepsItsOrders() {
        assertThat(differsAfterLoads(Sharing.NOTHING, List.of("\ud800", "é".repeat(3_001), "ab")))
                .isFalse();
    }

    record Count() implements Read<Map<String, Long>> {}

    @Test
    void anEntityMayReplyWithHalfAPairButNotStoreItAsAKey() {
        Box box = Box.of("");
        box.add("\udc00");
        var replies = EntityFormats.STANDARD.reply(Count.class, "the reply", 100);

        assertThat(replies.<Object>decode(replies.encode(box.map()))).isEqualTo(box.map());
        assertThatThrownBy(() ->
                        EntityFormats.STANDARD.strict(Box.class, "the value").encodeVerified(box))
                .isInstanceOf(EntityException.class)
                .rootCause()
                .hasMessageContaining("surrogate");
    }

    @Test
    void theCopyForATransactionReportsSharingToo() {
        StateMachine machine = open();
        apply(machine, 1, new Edit("a", 0, Sharing.LIST), ClusterVersion.V5);
        apply(machine, 2, new Edit("b", 0, Sharing.LIST), ClusterVersion.V5);

        assertThat(copy(machine).encodedBytes()).isPositive();
        assertThat(reports).singleElement().asString().contains("ArrayList", "Box.list");
    }

    @Test
    void aStateThatOlderNodesCannotLoadIsSavedOnlyFromVersionSixOn() {
        StateMachine machine = open();
        Edit edit = new Edit("\ud800", 0, Sharing.NOTHING);

        apply(machine, 1, edit, ClusterVersion.V5);
        assertThatThrownBy(() -> reloaded(machine)).isInstanceOf(UnloadableState.class);

        apply(machine, 2, edit, ClusterVersion.V6);
        assertThat(copy(machine).encodedBytes()).isPositive();
        assertThat(apply(reloaded(machine), 3, edit, ClusterVersion.V5))
                .isEqualTo(apply(machine, 3, edit, ClusterVersion.V5));
    }

    private boolean differsAfterLoads(Sharing sharing, List<String> pieces) {
        Random random = new Random(Long.getLong("states.seed", 1));
        StateMachine steady = open();
        StateMachine restarted = open();
        boolean differs = false;
        for (int index = 1; index <= 4 * pieces.size(); index++) {
            String text =
                    String.join(
                            "", random.ints(3, 0, pieces.size()).mapToObj(pieces::get).toList());
            Edit edit = new Edit(text, random.nextInt(3), sharing);
            WorkingKey copy = copy(restarted);
            copy.apply(SERVICE.commands().encode(edit), DataVersion.of(1), index);
            assertThat(copy.update()).isNotNull();
            differs |=
                    !apply(steady, index, edit, ClusterVersion.LATEST)
                            .equals(apply(restarted, index, edit, ClusterVersion.LATEST));
            restarted = reloaded(restarted);
        }
        return differs;
    }

    private StateMachine open() {
        StateMachine machine = Services.of(SERVICE).open(new GroupId(1));
        machine.logTo((event, cause) -> reports.add(event + ": " + cause.getMessage()));
        return machine;
    }

    private static Bytes apply(StateMachine machine, long index, Edit edit, int clusterVersion) {
        Bytes command =
                new ServiceRequest(SERVICE.name(), "k", SERVICE.commands().encode(edit))
                        .encode(OLD_FIELDS.getOrDefault(clusterVersion, DataVersion.of(1)));
        assertThat(Services.of(SERVICE).versionOf(command)).isLessThanOrEqualTo(clusterVersion);
        return machine.apply(List.of(new StateMachine.Command(index, index, command))).getFirst();
    }

    private static WorkingKey copy(StateMachine machine) {
        return new WorkingKey(
                SERVICE,
                "k",
                machine.query(
                        WorkingKey.fetching(SERVICE.name(), "k"),
                        new QueryContext(1, 1, 0, Long.MAX_VALUE)));
    }

    private StateMachine reloaded(StateMachine machine) {
        var saved = new ByteArrayOutputStream();
        try (StateMachine.Checkpoint checkpoint = machine.checkpoint()) {
            checkpoint.writeTo(saved::write);
        }
        StateMachine loaded = open();
        loaded.restore(0, new ByteArrayInputStream(saved.toByteArray())::read);
        return loaded;
    }
}
