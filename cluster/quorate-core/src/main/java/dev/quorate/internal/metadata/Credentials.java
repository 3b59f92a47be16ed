package dev.quorate.internal.metadata;

import dev.quorate.internal.types.Checksums;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which credential each user has when its sources differ: `redis.password-file`, the rules
/// of `ACL SETUSER`, a backup and a reset (ADR 36). Pure. Passwords appear only as hashes.
///
/// - **U1** A start with a file replaces `nopass` in the rules of the Redis user `default`.
/// - **U2** The file's password in these rules follows the file. Other passwords stay.
/// - **U3** The published password remains until the last node with a file starts without one.
/// - **U4** A restore never replaces or removes a credential of the cluster, except a password file
///   that the backup has revoked or replaced.
/// - **U5** While the file's password is not in force, [#standing] reports it.
///
/// @param settings of the cluster
public record Credentials(Map<String, String> settings) {
    /// The setting with the rules of the Redis user `default`.
    public static final String DEFAULT_USER = ClusterSettings.REDIS_USER + "default";

    /// Stands for the nodes of another cluster in the published password.
    public static final String COPIED = "backup";

    static final String ENABLED = "on";

    private static final String PUBLISHED = ClusterSettings.REDIS_PASSWORD;
    private static final String REPLACED = ClusterSettings.REDIS_PASSWORDS_REPLACED;
    private static final int REPLACED_MAX = 48;
    private static final String NO_PASSWORD = "nopass";
    private static final String HASH_PREFIX = "#";

    /// Whether the password of `redis.password-file` is in force.
    public enum Standing {
        /// No member has such a file.
        NOT_CONFIGURED,
        IN_FORCE,
        /// The user `default` is switched off.
        DISABLED,
        /// The rules have only other passwords.
        REPLACED,
        /// The rules admit clients without a password.
        OPEN
    }

    /// The hash under which a password is stored.
    public static String hashOf(Bytes password) {
        return HexFormat.of().formatHex(Checksums.sha256(password).toByteArray());
    }

    /// The rules of `default` until they are changed, without a password.
    ///
    /// @param predatesClientCommands whether the cluster is older than the commands `Q.*`
    public static String initialRules(boolean predatesClientCommands) {
        return "on nopass ~* &* +@all" + (predatesClientCommands ? "" : " +@quorate");
    }

    /// The rules of `default` as one node enforces them.
    ///
    /// @param stored empty if the user was never changed
    /// @param initial see [#initialRules]
    /// @param published the hash in group 0; empty for none
    /// @param own the hash of this node's file; empty for none
    /// @param isPublished whether this node has published its file since its start
    public static String inForce(
            String stored, String initial, String published, String own, boolean isPublished) {
        if (stored.isEmpty()) {
            return closed(initial, own.isEmpty() ? published : own);
        }
        return rotated(isPublished ? stored : closed(stored, own), published, own);
    }

    /// The rules of `default` to which `ACL SETUSER` adds. They have the published password, and
    /// not this node's, so that the next rotation finds it.
    public static String beforeChange(String stored, String initial, String published, String own) {
        return stored.isEmpty() ? closed(initial, published.isEmpty() ? own : published) : stored;
    }

    /// The premise of a change of `default` that is based on a published hash. A [#publication]
    /// renews the version of that user, so the change's compare-and-set covers the premise.
    public static Predicate<Map<String, String>> publishes(String hash) {
        return settings -> new Credentials(settings).publishedHash().equals(hash);
    }

    /// The published hash; empty for none.
    public String publishedHash() {
        return hashIn(get(PUBLISHED));
    }

    /// The state of the file's password (rule U5).
    ///
    /// @param members the nodes of the cluster
    public Standing standing(List<NodeInfo> members) {
        return Collections.disjoint(holdersIn(get(PUBLISHED)), namesOf(members))
                ? Standing.NOT_CONFIGURED
                : standing();
    }

    /// The state of the published password, whichever node has published it.
    public Standing standing() {
        List<String> rules = words(get(DEFAULT_USER));
        if (publishedHash().isEmpty()) {
            return Standing.NOT_CONFIGURED;
        }
        if (!rules.isEmpty() && !rules.contains(ENABLED)) {
            return Standing.DISABLED;
        }
        if (rules.contains(NO_PASSWORD)) {
            return Standing.OPEN;
        }
        return rules.isEmpty() || rules.contains(HASH_PREFIX + publishedHash())
                ? Standing.IN_FORCE
                : Standing.REPLACED;
    }

    /// The entry that publishes a node's file, and puts it into the rules of `default`. Group 0
    /// rejects it if either setting has changed after the view.
    ///
    /// @param hash of the node's file; empty for none
    /// @param isStart whether the node has published nothing since its start
    /// @return null if nothing is to be changed
    public static @Nullable MetadataEntry publication(
            MetadataView view, NodeId self, String hash, boolean isStart) {
        Credentials before = new Credentials(view.settings());
        String value = before.get(PUBLISHED);
        if (!isStart && holdersIn(value).contains(self.toString()) != hash.isEmpty()) {
            return null;
        }
        String next = published(value, self.toString(), hash, namesOf(view.topology().nodes()));
        String rules = closed(before.get(DEFAULT_USER), hash); // U1
        rules = rotated(rules, hashIn(value), hash); // U2
        return before.change(view, next, rules);
    }

    /// The entry that gives `default` the password of the file, or else another one.
    ///
    /// @param otherHash used if no member has a file
    /// @param keepsRights otherwise the user gets all rights
    public static MetadataEntry reset(MetadataView view, String otherHash, boolean keepsRights) {
        Credentials before = new Credentials(view.settings());
        boolean hasFile = before.standing(view.topology().nodes()) != Standing.NOT_CONFIGURED;
        String rules = before.orInitial(keepsRights ? before.get(DEFAULT_USER) : "");
        String next = withOnly(rules, hasFile ? before.publishedHash() : otherHash);
        // closes the connections that earlier passwords have opened
        MetadataEntry logout =
                new MetadataEntry.SetClusterSetting(
                        ClusterSettings.USERS_RESTORED, "reset " + view.index());
        return guarded(
                view, List.of(new MetadataEntry.SetClusterSetting(DEFAULT_USER, next), logout));
    }

    /// The settings that a restore visits. The rules of `default` come first: afterwards the
    /// backup's password would count as one of the cluster.
    public static List<String> restoreOrder(SortedMap<String, String> saved) {
        return Stream.concat(Stream.of(DEFAULT_USER), saved.keySet().stream()).distinct().toList();
    }

    /// The value of a setting after a restore (rule U4).
    ///
    /// @param saved the users in the backup
    public String restored(String name, Map<String, String> saved) {
        String present = get(name);
        String wanted = saved.getOrDefault(name, "");
        boolean isOpen =
                name.startsWith(ClusterSettings.REDIS_USER)
                        && words(present).containsAll(List.of(ENABLED, NO_PASSWORD));
        String chosen = (present.isEmpty() || isOpen) && !wanted.isEmpty() ? wanted : present;
        if (!name.equals(DEFAULT_USER)) {
            return chosen;
        }
        String savedHash = new Credentials(saved).publishedHash();
        if (isFileReplacedIn(new Credentials(saved))) {
            return rotated(closed(orInitial(chosen), savedHash), publishedHash(), savedHash);
        }
        if (chosen.isEmpty()) {
            return chosen;
        }
        // with the same file, the backup's rules are newer: they may have revoked its password
        if (publishedHash().isEmpty() || publishedHash().equals(savedHash)) {
            return closed(chosen, savedHash);
        }
        // the backup may restrict the rights, but the password is the cluster's
        return present.isEmpty() || isOpen ? withOnly(chosen, publishedHash()) : present;
    }

    /// The settings that must change so that a standby has exactly its source's users (rule S13).
    /// Only a password from the standby's own file stays, in place of the source's file, unless the
    /// source has replaced that password.
    ///
    /// @param source the users of the source
    /// @return the new value of each; empty to remove it
    public SortedMap<String, String> mirroring(Map<String, String> source) {
        SortedMap<String, String> next = new TreeMap<>(source);
        List<String> holders = holdersIn(get(PUBLISHED));
        if (!holders.isEmpty() && !holders.equals(List.of(COPIED))) {
            Credentials theirs = new Credentials(source);
            String rules = theirs.get(DEFAULT_USER);
            next.put(
                    DEFAULT_USER,
                    isFileReplacedIn(theirs)
                            ? closed(orInitial(rules), theirs.publishedHash())
                            : rotated(
                                    closed(rules, publishedHash()),
                                    theirs.publishedHash(),
                                    publishedHash()));
            next.put(PUBLISHED, get(PUBLISHED));
        }
        settings.keySet().stream()
                .filter(ClusterSettings::isCredential)
                .forEach(name -> next.putIfAbsent(name, ""));
        next.entrySet().removeIf(one -> one.getValue().equals(get(one.getKey())));
        return next;
    }

    /// Whether another cluster had this one's file, and has a newer one.
    private boolean isFileReplacedIn(Credentials other) {
        return !other.publishedHash().isEmpty()
                && words(other.get(REPLACED)).contains(publishedHash())
                && !words(get(REPLACED)).contains(other.publishedHash());
    }

    /// The latest replaced hashes, once another one is published.
    String replacedAfter(String hash) {
        List<String> all =
                Stream.concat(words(get(REPLACED)).stream(), Stream.of(publishedHash()))
                        .filter(one -> !one.isEmpty() && !one.equals(hash))
                        .distinct()
                        .toList();
        return String.join(" ", all.subList(Math.max(0, all.size() - REPLACED_MAX), all.size()));
    }

    private String orInitial(String rules) {
        return rules.isEmpty() ? initialRules(get(ClusterSettings.FIRST_VERSION).isEmpty()) : rules;
    }

    /// The published value after a node's start, as in `n1,n3 HASH` (rule U3). Only a node with a
    /// file drops former members, so replacing all nodes does not open the cluster.
    static String published(String value, String self, String hash, List<String> members) {
        Set<String> holders = new TreeSet<>(holdersIn(value));
        if (!hash.isEmpty()) {
            holders.retainAll(members);
            holders.add(self);
            return String.join(",", holders) + " " + hash;
        }
        if (!holders.remove(self)) {
            return value;
        }
        return holders.isEmpty() ? "" : String.join(",", holders) + " " + hashIn(value);
    }

    private @Nullable MetadataEntry change(MetadataView view, String published, String rules) {
        List<MetadataEntry> changes = new ArrayList<>();
        if (!published.equals(get(PUBLISHED))) {
            changes.add(new MetadataEntry.SetClusterSetting(PUBLISHED, published));
        }
        if (!publishedHash().isEmpty() && !publishedHash().equals(hashIn(published))) {
            changes.add(
                    new MetadataEntry.SetClusterSetting(
                            REPLACED, replacedAfter(hashIn(published))));
        }
        if (!rules.equals(get(DEFAULT_USER))
                && rules.length() <= ClusterSettings.VALUE_LENGTH_MAX) {
            changes.add(new MetadataEntry.SetClusterSetting(DEFAULT_USER, rules));
        }
        return changes.isEmpty() ? null : guarded(view, changes);
    }

    private static MetadataEntry guarded(MetadataView view, List<MetadataEntry> changes) {
        Stream<MetadataEntry> guards =
                Stream.of(PUBLISHED, DEFAULT_USER)
                        .map(name -> SettingVersions.renewal(name, SettingVersions.of(name, view)));
        MetadataEntry all =
                new MetadataEntry.Batch(Stream.concat(guards, changes.stream()).toList());
        return MetadataCodec.versionOf(all) <= view.version()
                ? all
                : new MetadataEntry.Batch(changes);
    }

    /// The rules with a password in place of `nopass`.
    private static String closed(String rules, String hash) {
        return replaced(rules, NO_PASSWORD, hash);
    }

    private static String rotated(String rules, String oldHash, String hash) {
        return replaced(rules, HASH_PREFIX + oldHash, hash);
    }

    private static String replaced(String rules, String word, String hash) {
        List<String> all = new ArrayList<>(words(rules));
        if (hash.isEmpty() || word.equals(HASH_PREFIX + hash) || !all.contains(word)) {
            return rules;
        }
        all.remove(HASH_PREFIX + hash);
        all.set(all.indexOf(word), HASH_PREFIX + hash);
        return String.join(" ", all);
    }

    /// The rights of these rules, for an enabled user with one password.
    private static String withOnly(String rules, String hash) {
        Stream<String> rights =
                words(rules).stream()
                        .filter(word -> !isCredential(word))
                        .filter(word -> !word.equals(ENABLED) && !word.equals("off"));
        return Stream.concat(Stream.of(ENABLED, HASH_PREFIX + hash), rights)
                .collect(Collectors.joining(" "));
    }

    static boolean isCredential(String word) {
        return word.equals(NO_PASSWORD) || word.startsWith(HASH_PREFIX);
    }

    static List<String> words(String rules) {
        return rules.isEmpty() ? List.of() : List.of(rules.split(" ", -1));
    }

    private String get(String name) {
        return settings.getOrDefault(name, "");
    }

    private static String hashIn(String published) {
        return published.substring(published.indexOf(' ') + 1);
    }

    private static List<String> holdersIn(String published) {
        int end = published.indexOf(' ');
        return end < 0 ? List.of() : List.of(published.substring(0, end).split(",", -1));
    }

    private static List<String> namesOf(List<NodeInfo> nodes) {
        return nodes.stream().map(node -> node.id().toString()).toList();
    }
}
