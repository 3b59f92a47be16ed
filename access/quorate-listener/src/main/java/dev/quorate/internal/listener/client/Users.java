package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RefusedException.Reason;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.request.RuleText;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Users and what they may do. Thread-safe.
public final class Users {
    /// The user of clients that have not named another.
    public static final String DEFAULT = "default";

    /// The user of clients that must log in first.
    public static final String NONE = "";

    private static final Logger LOG = LoggerFactory.getLogger(Users.class);
    private static final int NAME_LENGTH_MAX = 64;
    private static final int RULES_LENGTH_MAX = 4_096;

    /// How often a change is repeated because of other nodes. Each time one of theirs is done.
    private static final int ATTEMPTS_MAX = 1_000;

    private final UserStore store;

    /// The hash of this node's password; empty for none.
    private final String hash;

    /// Held during a change, which replaces all rules of a user. Changes of other nodes are noticed
    /// by the store; waiting saves the changes of this node from being repeated.
    private final ReentrantLock changing = new ReentrantLock();

    private final AclLog log = new AclLog(InstantSource.system());
    private volatile Map<String, AccessRules> users = Map.of();
    private volatile Map<String, String> stored = Map.of();
    private volatile String restored = "";
    private String defaultRules = "";

    private final AtomicLong revision = new AtomicLong();

    /// @param password of the user `default`, as [Credentials] decides; empty for none
    /// @param changed called after each change
    public Users(UserStore store, Bytes password, Runnable changed) {
        hash = password.isEmpty() ? "" : Credentials.hashOf(password);
        this.store = store;
        store.listen(() -> {
            load();
            changed.run();
        });
        load();
    }

    private synchronized void load() {
        String restore = store.restored(); // first: it changes after the users
        String shared = store.sharedPasswordHash();
        boolean isPublished = store.isPasswordPublished();
        Map<String, String> texts = store.users();
        String ofDefault =
                Credentials.inForce(
                        texts.getOrDefault(DEFAULT, ""), initialRules(), shared, hash, isPublished);
        if (!texts.equals(stored) || !ofDefault.equals(defaultRules)) {
            Map<String, AccessRules> loaded = new TreeMap<>();
            texts.forEach((name, rules) -> loaded.put(name, parsed(name, rules)));
            loaded.put(DEFAULT, parsed(DEFAULT, ofDefault));
            users = loaded;
            stored = Map.copyOf(texts);
            defaultRules = ofDefault;
            revision.incrementAndGet();
        }
        restored = restore;
    }

    private String initialRules() {
        return Credentials.initialRules(store.predatesClientCommands());
    }

    /// See [UserStore#confirm].
    public CompletableFuture<Boolean> confirm() {
        return store.confirm()
                .thenApply(isCurrent -> {
                    load(); // the store may call its listener later
                    return isCurrent;
                });
    }

    /// Whether any user was defined. If not, connected clients have no rights that a confirmation
    /// could protect.
    boolean areDefined() {
        return !stored.isEmpty();
    }

    /// Whether clients that have logged in may go on without a confirmation.
    public boolean isRecent() {
        return !areDefined() || store.isRecent();
    }

    /// See [UserStore#restored].
    String restored() {
        return restored;
    }

    /// @param rules as they are stored; empty if there is no such user
    private AccessRules parsed(String name, String rules) {
        if (rules.isEmpty()) {
            return AccessRules.NOTHING;
        }
        try {
            return AccessRules.parse(rules);
        } catch (RefusedException e) {
            LOG.error("Redis user {} cannot log in: {}", name, e.getMessage());
            return AccessRules.NOTHING;
        }
    }

    /// A number that grows after each change of a user.
    long revision() {
        return revision.get();
    }

    static RefusedException notLoggedIn() {
        return RefusedException.because("NOAUTH Authentication required.");
    }

    /// The reply to a request for which [#confirm] has failed.
    public Reply.AnyError unconfirmed() {
        String quorum = store.lostQuorum();
        return new Reply.Failure(
                "CLUSTERDOWN this node cannot confirm users and passwords, because group 0 does not"
                        + " reply; try another node"
                        + (quorum.isEmpty() ? "" : "; " + quorum));
    }

    /// All users by name.
    public Map<String, AccessRules> all() {
        return users;
    }

    public @Nullable AccessRules find(String name) {
        return users.get(name);
    }

    /// The user of a new connection: [#NONE] if a password is needed.
    String initial() {
        AccessRules rules = users.getOrDefault(DEFAULT, AccessRules.NOTHING);
        return rules.isEnabled() && rules.hasNoPassword() ? DEFAULT : NONE;
    }

    /// The latest refusals.
    public AclLog log() {
        return log;
    }

    /// Checks a password.
    ///
    /// @return the rules that accept it
    /// @throws RefusedException if it is wrong, or there is no such user
    AccessRules logIn(String name, Bytes password, ConnectionContext client)
            throws RefusedException {
        AccessRules rules = users.get(name);
        if (rules == null || !rules.accepts(password)) {
            log.add(new RefusedException.Denial(Reason.AUTH, "AUTH"), name, client);
            throw RefusedException.because(
                    "WRONGPASS invalid username-password pair or user is disabled.");
        }
        return rules;
    }

    /// Checks that a client may execute a command, and adds that to the [Permit] of its request.
    ///
    /// @throws RefusedException if not
    public void check(ConnectionContext client, CommandSpec spec, List<Bytes> request)
            throws RefusedException {
        Permit earlier = client.permit();
        long seen = earlier == null ? revision() : earlier.revision();
        try {
            check(client.user(), spec, request);
            if (!spec.has(CommandFlag.NO_AUTH)) {

                client.permit(new Permit(this, seen, client.user(), spec, request, earlier));
            }
        } catch (RefusedException refused) {
            if (refused.denial() != null) {
                log.add(refused.denial(), client.user(), client);
            }
            throw refused;
        }
    }

    /// Checks that a user may execute a command.
    ///
    /// @throws RefusedException if not
    public void check(String name, CommandSpec spec, List<Bytes> request) throws RefusedException {
        AccessRules rules = users.get(name);
        if (spec.has(CommandFlag.NO_AUTH)) {
            return;
        }
        if (rules == null) {
            throw notLoggedIn();
        }
        try {
            rules.check(spec, request, ClusterVersion.LATEST);
        } catch (RefusedException refused) {
            String subcommand = request.size() > 1 ? CommandSpec.lower(request.get(1)) : "";
            boolean isNamed = spec.access().subcommands().containsKey(subcommand);
            throw isNamed ? withSubcommand(refused, spec.name(), subcommand) : refused;
        }
    }

    /// Names the subcommand, as Redis does: a rule may allow it alone. Scripts get the name of the
    /// command only, because all builds must answer them equally.
    private static RefusedException withSubcommand(
            RefusedException refused, String command, String subcommand) {
        if (refused.denial() == null || refused.denial().reason() != Reason.COMMAND) {
            return refused;
        }
        String name = command + "|" + subcommand;
        String text = String.valueOf(refused.getMessage());
        return RefusedException.denied(
                Reason.COMMAND, name, text.replace("'" + command + "'", "'" + name + "'"));
    }

    /// Changes a user, or creates it. Blocks until this node has the change.
    ///
    /// @param rules see [AccessRules#joined]
    /// @throws RefusedException if the name or a rule is invalid
    public void change(String name, List<String> rules) throws RefusedException {
        if (!name.matches("[!-~]{1," + NAME_LENGTH_MAX + "}")) {
            throw RefusedException.because(
                    "ERR Usernames can't contain spaces or null characters, and have at most "
                            + NAME_LENGTH_MAX
                            + " characters");
        }
        update(name, (before, shared) -> changed(parsed(name, base(name, before, shared)), rules));
    }

    private String base(String name, String stored, String shared) {
        return name.equals(DEFAULT)
                ? Credentials.beforeChange(stored, initialRules(), shared, hash)
                : stored;
    }

    private interface Change {
        /// The new rules of a user as text.
        String after(String before, String sharedHash) throws RefusedException;
    }

    /// Replaces the rules of a user, on the basis of the latest ones.
    ///
    /// @return the rules before; empty if there was no such user
    private String update(String name, Change change) throws RefusedException {
        changing.lock();
        try {
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                String before = store.users().getOrDefault(name, "");
                String shared = store.sharedPasswordHash();
                String after = change.after(before, shared);
                boolean isNothing = before.isEmpty() && after.isEmpty();
                if (isNothing || store.replace(name, before, after, shared)) {
                    load(); // the store may call its listener later
                    return before;
                }
            }
        } finally {
            changing.unlock();
        }
        throw RefusedException.because(
                "ERR user '"
                        + name
                        + "' is changed by other clients all the time: try again later");
    }

    /// The rules of a user, as text, with others added.
    private static String changed(AccessRules before, List<String> rules) throws RefusedException {
        AccessRules changed = before;
        for (String rule : rules) {
            for (String one : AccessRules.within(rule)) {
                if (one.indexOf(' ') >= 0 && !one.startsWith(">") && !one.startsWith("<")) {
                    throw RefusedException.because("ERR a rule of a user cannot contain spaces");
                }
                if (one.matches("(?s)[~%&].*")) {
                    RequestSize.checkChannels(List.of(RuleText.bytes(one)));
                }
            }
            changed.checkNew(rule);
            changed = changed.with(rule);
        }
        String text = changed.stored();
        if (text.length() > RULES_LENGTH_MAX) {
            throw RefusedException.because(
                    "ERR the rules of a user may have at most "
                            + RULES_LENGTH_MAX
                            + " characters; use categories and patterns");
        }
        return text;
    }

    /// Deletes a user other than [#DEFAULT].
    ///
    /// @return whether it existed
    public boolean delete(String name) throws RefusedException {
        return !update(name, (_, _) -> "").isEmpty();
    }
}
