package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.Credentials.Standing;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Every order of up to five steps that concern the password of the Redis user `default`, on a
/// cluster of one node.
class CredentialOrderTest {
    private static final int STEPS = 5;
    private static final NodeId NODE = new NodeId(1);
    private static final List<String> PASSWORDS =
            List.of("file-a", "file-b", "rule", "backup", "new");
    private static final MetadataState FOUNDED = founded();

    private enum Step {
        START_WITH_FILE_A,
        START_WITH_FILE_B,
        START_WITHOUT_FILE,
        RESTRICT_RIGHTS,
        REPLACE_PASSWORD,
        NO_PASSWORD,
        SWITCH_OFF,
        RESTORE_OPEN_USER,
        RESTORE_PASSWORD,
        RESET
    }

    /// What an operator expects.
    ///
    /// @param file the password of the running node's file; empty for none
    /// @param shared the password that a file has put into force last
    /// @param valid the passwords of the user; none if it is open
    /// @param isStored whether the user has rules of its own
    private record Expected(
            String file, String shared, Set<String> valid, boolean isOn, boolean isStored) {
        Expected after(Step step) {
            return switch (step) {
                case START_WITH_FILE_A -> started("file-a");
                case START_WITH_FILE_B -> started("file-b");
                case START_WITHOUT_FILE ->
                        file.isEmpty()
                                ? this
                                : new Expected("", "", isStored ? valid : Set.of(), isOn, isStored);
                case RESTRICT_RIGHTS -> stored(valid, isOn);
                case REPLACE_PASSWORD -> stored(Set.of("rule"), isOn);
                case NO_PASSWORD -> stored(Set.of(), isOn);
                case SWITCH_OFF -> stored(valid, false);
                case RESTORE_OPEN_USER -> restored(Set.of());
                case RESTORE_PASSWORD -> restored(Set.of("backup"));
                case RESET -> stored(Set.of(file.isEmpty() ? "new" : file), true);
            };
        }

        Expected started(String next) {
            boolean follows = valid.isEmpty() || valid.contains(shared);
            return new Expected(next, next, follows ? Set.of(next) : valid, isOn, isStored);
        }

        Expected restored(Set<String> saved) {
            boolean isOpen = isOn && valid.isEmpty();
            return stored(!isOpen ? valid : shared.isEmpty() ? saved : Set.of(shared), isOn);
        }

        Expected stored(Set<String> passwords, boolean isEnabled) {
            return new Expected(file, shared, passwords, isEnabled, true);
        }
    }

    /// The production classes on the state of group 0.
    private static final class Node implements UserStore {
        MetadataState state;
        String file;

        Node(MetadataState state, String file) {
            this.state = state;
            this.file = file;
        }

        Map<String, String> settings() {
            return state.view().settings();
        }

        void apply(MetadataEntry entry) {
            if (entry != null) {
                MetadataState.Step step = state.apply(state.view().index() + 1, 1, entry);
                assertThat(step.outcome()).isInstanceOf(MetadataOutcome.Applied.class);
                state = step.state();
            }
        }

        Users running() {
            return new Users(this, Bytes.utf8(file), () -> {});
        }

        void take(Step step) throws RefusedException {
            switch (step) {
                case START_WITH_FILE_A -> start("file-a");
                case START_WITH_FILE_B -> start("file-b");
                case START_WITHOUT_FILE -> start("");
                case RESTRICT_RIGHTS -> running().change("default", List.of("-flushall"));
                case REPLACE_PASSWORD -> running().change("default", List.of("resetpass", ">rule"));
                case NO_PASSWORD -> running().change("default", List.of("nopass"));
                case SWITCH_OFF -> running().change("default", List.of("off"));
                case RESTORE_OPEN_USER -> restore("on nopass ~* +@all");
                case RESTORE_PASSWORD -> restore("on #" + hash("backup") + " ~* +@all");
                case RESET -> apply(Credentials.reset(state.view(), hash("new"), false));
            }
        }

        void start(String password) {
            file = password;
            apply(
                    Credentials.publication(
                            state.view(), NODE, file.isEmpty() ? "" : hash(file), true));
        }

        void restore(String rules) {
            Map<String, String> saved = Map.of(Credentials.DEFAULT_USER, rules);
            save("default", new Credentials(settings()).restored(Credentials.DEFAULT_USER, saved));
        }

        @Override
        public Map<String, String> users() {
            String rules = settings().getOrDefault(Credentials.DEFAULT_USER, "");
            return rules.isEmpty() ? Map.of() : Map.of("default", rules);
        }

        @Override
        public void save(String name, String rules) {
            apply(new MetadataEntry.SetClusterSetting(PREFIX + name, rules));
        }

        @Override
        public void listen(Runnable listener) {}

        @Override
        public String sharedPasswordHash() {
            return new Credentials(settings()).publishedHash();
        }
    }

    private static String hash(String password) {
        return Credentials.hashOf(Bytes.utf8(password));
    }

    private static MetadataState founded() {
        List<NodeInfo> nodes =
                List.of(
                        NodeInfo.joining(NODE, "h:1", "")
                                .withWire(new VersionRange(1, ClusterVersion.LATEST)));
        MetadataEntry batch = Founding.batch(ClusterId.parse("1".repeat(32)), nodes, 1, 1);
        return new MetadataState(MetadataView.EMPTY).apply(1, 1, batch).state();
    }

    @Test
    void inEveryOrderTheExpectedPasswordsWorkAndAnIgnoredFileIsReported() throws RefusedException {
        Set<List<Object>> seen = new HashSet<>();
        visit(new Node(FOUNDED, ""), new Expected("", "", Set.of(), true, false), List.of(), seen);
        assertThat(seen).hasSizeGreaterThan(100);
    }

    /// @param seen equal states with equally many steps left have equal continuations
    private static void visit(
            Node before, Expected expected, List<Step> steps, Set<List<Object>> seen)
            throws RefusedException {
        require(before, expected, steps);
        List<Object> state =
                List.of(expected, before.users(), before.sharedPasswordHash(), steps.size());
        if (steps.size() < STEPS && seen.add(state)) {
            for (Step step : Step.values()) {
                Node node = new Node(before.state, before.file);
                node.take(step);
                visit(
                        node,
                        expected.after(step),
                        Stream.concat(steps.stream(), Stream.of(step)).toList(),
                        seen);
            }
        }
    }

    private static void require(Node node, Expected expected, List<Step> steps) {
        AccessRules rules = node.running().find("default");
        boolean isOpen = expected.isOn() && expected.valid().isEmpty();
        assertThat(rules.accepts(Bytes.utf8("a stranger"))).as("%s", steps).isEqualTo(isOpen);
        for (String password : PASSWORDS) {
            assertThat(rules.accepts(Bytes.utf8(password)))
                    .as("%s after %s", password, steps)
                    .isEqualTo(isOpen || (expected.isOn() && expected.valid().contains(password)));
        }
        Standing standing =
                isOpen
                        ? Standing.OPEN
                        : expected.valid().contains(expected.file())
                                ? Standing.IN_FORCE
                                : Standing.REPLACED;
        assertThat(new Credentials(node.settings()).standing(node.state.view().topology().nodes()))
                .as("%s", steps)
                .isEqualTo(
                        expected.file().isEmpty()
                                ? Standing.NOT_CONFIGURED
                                : expected.isOn() ? standing : Standing.DISABLED);
    }

    @Test
    void theInitialRulesAreThoseOfTheListener() {
        assertThat(Credentials.initialRules(true)).isEqualTo(AccessRules.EVERYTHING.stored());
        assertThat(Credentials.initialRules(false)).isEqualTo(AccessRules.WITH_QUORATE.stored());
    }

    @Test
    void aNodeWithAFileIsClosedBeforeItHasPublishedIt() {
        String rules = Credentials.inForce("on nopass +@all", "", "", hash("file-a"), false);

        assertThat(rules).isEqualTo("on #" + hash("file-a") + " +@all");
    }

    @Test
    void aRestoreKeepsTheRestrictionsOfTheBackup() {
        Node node = new Node(FOUNDED, "");
        node.start("file-a");

        node.restore("on nopass ~* +@all -flushall");

        assertThat(node.users())
                .containsEntry("default", "on #" + hash("file-a") + " ~* +@all -flushall");
    }
}
