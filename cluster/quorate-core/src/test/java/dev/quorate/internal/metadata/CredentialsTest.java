package dev.quorate.internal.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CredentialsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n12");

    @Test
    void theLatestPasswordStaysWhileAnyNodeHasAFile() {
        SplittableRandom random = new SplittableRandom(1);
        Set<String> withFile = new HashSet<>();
        String latest = "";
        String value = "";
        for (int start = 0; start < 500; start++) {
            String node = NODES.get(random.nextInt(NODES.size()));
            String hash = random.nextBoolean() ? "" : "hash" + start;
            if (hash.isEmpty()) {
                withFile.remove(node);
            } else {
                withFile.add(node);
                latest = hash;
            }

            value = Credentials.published(value, node, hash, NODES);

            assertThat(value).matches(withFile.isEmpty() ? "" : ".+ " + latest);
        }
    }

    @Test
    void onlyANodeWithAFileDropsAFormerMember() {
        assertThat(Credentials.published("n1,n7 old", "n1", "", NODES)).isEqualTo("n7 old");
        assertThat(Credentials.published("n7 old", "n2", "new", NODES)).isEqualTo("n2 new");
    }

    @Test
    void aRevivedUserIsListedUntilItsOldCredentialsAreGone() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("admin.user.amy", "admin sha256:1");
        settings.put("redis.user.app", "on #a ~* +get");
        settings.put("redis.user.idle", "off #a");
        settings.put(RevivedUsers.SETTING, RevivedUsers.of(settings, /* servesRedis= */ false));

        settings.put("admin.user.new", "admin sha256:2");
        settings.put("redis.user.app", "on #a #b ~* +set");
        assertThat(RevivedUsers.in(settings)).containsExactly("admin:amy", "redis:app");

        settings.put("admin.user.amy", "");
        settings.put("redis.user.app", "on #b ~* +set");
        assertThat(RevivedUsers.in(settings)).isEmpty();
    }

    @Test
    void moreRevivedUsersThanASettingHoldsAreAllListed() {
        Map<String, String> settings = new TreeMap<>();
        IntStream.range(0, 900).forEach(user -> settings.put("redis.user." + user, "on #a"));

        settings.put(RevivedUsers.SETTING, RevivedUsers.of(settings, /* servesRedis= */ false));

        assertThat(settings.get(RevivedUsers.SETTING))
                .hasSizeLessThan(ClusterSettings.VALUE_LENGTH_MAX);
        assertThat(RevivedUsers.in(settings)).hasSize(901).contains("redis:default");
    }

    @Test
    void anOpenDefaultUserIsListedUntilItHasAPassword() {
        Map<String, String> settings = new TreeMap<>();
        assertThat(RevivedUsers.of(settings, /* servesRedis= */ false)).isEmpty();
        settings.put(RevivedUsers.SETTING, RevivedUsers.of(settings, /* servesRedis= */ true));
        assertThat(RevivedUsers.in(settings)).containsExactly("redis:default");

        settings.put(Credentials.DEFAULT_USER, "on nopass +get");
        assertThat(RevivedUsers.in(settings)).containsExactly("redis:default");
        settings.put(Credentials.DEFAULT_USER, "on #a +get");
        assertThat(RevivedUsers.in(settings)).isEmpty();
    }

    /// Rule S13.
    @Test
    void aStandbyGetsTheUsersOfItsSourceAndKeepsOnlyItsOwnFile() {
        String user = Credentials.DEFAULT_USER;
        String file = ClusterSettings.REDIS_PASSWORD;
        Map<String, String> source = Map.of(user, "on #theirs +get", file, "backup theirs");

        assertThat(
                        new Credentials(Map.of("redis.user.guest", "on", "color", "red"))
                                .mirroring(source))
                .isEqualTo(
                        Map.of(
                                user,
                                "on #theirs +get",
                                file,
                                "backup theirs",
                                "redis.user.guest",
                                ""));
        assertThat(new Credentials(source).mirroring(source)).isEmpty();
        assertThat(new Credentials(source).mirroring(Map.of()))
                .isEqualTo(Map.of(user, "", file, ""));
        Credentials withFile = new Credentials(Map.of(file, "n1 own"));
        assertThat(withFile.mirroring(source)).isEqualTo(Map.of(user, "on #own +get"));
        assertThat(withFile.mirroring(Map.of(user, "on nopass")))
                .isEqualTo(Map.of(user, "on #own"));
    }

    /// Rule U4.
    @Test
    void aRestoreKeepsTheRevocationOfAFileThatBothClustersHave() {
        String user = Credentials.DEFAULT_USER;
        String file = ClusterSettings.REDIS_PASSWORD;
        Map<String, String> saved = Map.of(user, "off #rotated +get", file, "backup leaked");

        assertThat(new Credentials(Map.of(file, "n1 leaked")).restored(user, saved))
                .isEqualTo("off #rotated +get");
        assertThat(new Credentials(Map.of(file, "n1 fresh")).restored(user, saved))
                .isEqualTo("on #fresh +get");
    }

    /// Rules U4 and S13.
    @Test
    void aFileThatTheOtherClusterHasReplacedAdmitsNobody() {
        String user = Credentials.DEFAULT_USER;
        String file = ClusterSettings.REDIS_PASSWORD;
        String replaced = ClusterSettings.REDIS_PASSWORDS_REPLACED;
        Credentials stale = new Credentials(Map.of(file, "n1 leaked"));
        Map<String, String> source =
                Map.of(file, "backup new", replaced, stale.replacedAfter("new"));

        assertThat(stale.mirroring(source)).containsEntry(user, "on #new ~* &* +@all");
        assertThat(stale.restored(user, source)).isEqualTo("on #new ~* &* +@all");
        assertThat(
                        new Credentials(Map.of(file, "n1 leaked", user, "on #leaked +get"))
                                .restored(user, source))
                .isEqualTo("on #new +get");

        Credentials changedBack =
                new Credentials(
                        Map.of(
                                file,
                                "n1 leaked",
                                replaced,
                                new Credentials(source).replacedAfter("leaked")));
        assertThat(changedBack.restored(user, source)).isEmpty();
    }
}
