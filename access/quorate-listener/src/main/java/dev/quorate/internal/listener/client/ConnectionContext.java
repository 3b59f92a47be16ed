package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Protocol;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// State of a client connection that the client can set or query. Changed by its event loop only.
/// The store extends it by a transaction, subscriptions and a database.
public class ConnectionContext {
    private static final String VERSION = "7.2.0";
    private static final int NAME_BYTES_MAX = 256;

    private final long id;
    private final ListenerRole role;
    private final Users users;
    private volatile String user;

    /// [Users#restored] at the last login.
    private volatile String restored;

    /// Changes together with `user`, under the lock of this object.
    private Login login = Login.UNCONFIRMED;

    /// The rules that this connection has last given its own user; null if it has not.
    private volatile @Nullable String ownRules;

    private volatile boolean isChangingOwnUser;
    private volatile boolean needsCredential;

    private final String remote;
    private final String local;
    private final long openedNanos;
    private volatile long activeNanos;
    private volatile Protocol protocol = Protocol.RESP2;
    private volatile @Nullable Predicate<Reply> blocked;
    private UnaryOperator<Reply> replyMapping = UnaryOperator.identity();
    private @Nullable Permit permit;

    private volatile @Nullable Permit blockedPermit;
    private volatile Runnable checkWaits = () -> {};
    private boolean readOnly;
    private boolean repliesOff;
    private boolean skipsNext;
    private boolean silent;
    private String command = "";
    private volatile String name = "";
    private volatile String library = "";
    private volatile String libraryVersion = "";
    private volatile String lastCommand = "NULL";

    /// How the connection has got its user.
    private enum Login {
        /// From users that may be stale, so only `PING` and `QUIT` are executed.
        UNCONFIRMED,
        WITHOUT_PASSWORD,
        WITH_PASSWORD
    }

    public ConnectionContext(
            long id, ListenerRole role, Users users, String remote, String local, long nowNanos) {
        this.users = users;
        this.restored = users.restored();
        this.user = users.initial();
        this.id = id;
        this.role = role;
        this.remote = remote;
        this.local = local;
        this.openedNanos = nowNanos;
        this.activeNanos = nowNanos;
    }

    /// Name of the user; [Users#NONE] before the client has logged in.
    public String user() {
        return user;
    }

    /// Begins as the user of new connections, after the users were confirmed.
    public synchronized void admit() {
        restored = users.restored();
        user = needsCredential ? Users.NONE : users.initial();
        login = Login.WITHOUT_PASSWORD;
    }

    /// Marks a new connection as one that protected mode applies to.
    public void requireCredential() {
        needsCredential = true;
        user = Users.NONE;
    }

    /// Whether protected mode refuses this client now. May be called by any thread.
    public boolean isDenied() {
        return needsCredential && users.initial().equals(Users.DEFAULT);
    }

    /// Changes a user. As in Redis, a connection that changes its own stays logged in.
    public void changeUser(String changed, List<String> rules) throws RefusedException {
        isChangingOwnUser = changed.equals(user);
        try {
            users.change(changed, rules);
            AccessRules after = users.find(changed);
            if (isChangingOwnUser && after != null) {
                ownRules = after.stored();
            }
        } finally {
            isChangingOwnUser = false;
        }
    }

    /// The rights that the present request needs; null for none.
    public @Nullable Permit permit() {
        return permit;
    }

    /// Sets them; null for a request that is not checked again.
    public void permit(@Nullable Permit needed) {
        permit = needed;
    }

    /// Whether the present users let this client stay connected. May be called by any thread.
    boolean mayStay() {
        AccessRules rules;
        synchronized (this) {
            rules = users.find(user);
            if (rules == null) {
                return user.equals(Users.NONE);
            }
            if (isDenied() || !keepsLogin(rules)) {
                return false;
            }
        }
        return maySubscribe(rules);
    }

    /// Whether the login is still valid. It ends when its user is switched off. If the user needs a
    /// password, so does a login without one, or from before a restore.
    private boolean keepsLogin(AccessRules rules) {
        if (rules.isEnabled() && rules.hasNoPassword()) {
            restored = users.restored();
        } else if (login != Login.UNCONFIRMED
                && (login == Login.WITHOUT_PASSWORD || !rules.isEnabled())
                && !isChangingOwnUser
                && !rules.stored().equals(ownRules)) {
            return false;
        }
        return restored.equals(users.restored());
    }

    /// The number of the client's subscriptions. May be called by any thread.
    public int subscriptions() {
        return 0;
    }

    /// Whether these rules allow all its subscriptions. May be called by any thread.
    protected boolean maySubscribe(AccessRules rules) {
        return true;
    }

    /// Whether the client may only change its subscriptions: with RESP2 it could not distinguish
    /// answers from messages.
    public boolean isOnlySubscriber() {
        return protocol == Protocol.RESP2 && subscriptions() > 0;
    }

    /// The present request gets no answer, and so cannot be refused later.
    public void silence() {
        permit = null;
        silent = true;
    }

    public TransactionQueue transaction() {
        return TransactionQueue.NONE;
    }

    public Protocol protocol() {
        return protocol;
    }

    /// Whether the client has sent `READONLY`: then any replica may answer its reads.
    public boolean isReadOnly() {
        return readOnly;
    }

    public void readOnly(boolean wanted) {
        readOnly = wanted;
    }

    /// The number of the selected database. May be called by any thread.
    protected int databaseNumber() {
        return 0;
    }

    /// Changes the reply to the present request, before the mappings that were added earlier do.
    public void mapReply(UnaryOperator<Reply> mapping) {
        UnaryOperator<Reply> outer = replyMapping;
        replyMapping = reply -> outer.apply(mapping.apply(reply));
    }

    /// Returns the mapping of the present request, and forgets it.
    public UnaryOperator<Reply> takeReplyMapping() {
        UnaryOperator<Reply> taken = replyMapping;
        replyMapping = UnaryOperator.identity();
        return taken;
    }

    /// Sets what ends the command that waits for data, and returns whether it still waited; null
    /// once it has ended. May be called by any thread.
    public void blocked(@Nullable Predicate<Reply> ending, @Nullable Permit needed) {
        blockedPermit = needed;
        blocked = ending;
    }

    /// Ends a command that waits for data if it has lost a right. May be called by any thread.
    void unblockIfRevoked() {
        checkWaits();
        Predicate<Reply> ending = blocked;
        Permit needed = blockedPermit;
        Reply refusal = needed == null ? null : needed.refusal();
        if (ending != null && refusal != null) {
            var _ = ending.test(refusal);
        }
    }

    /// Sets what [#checkWaits] runs.
    public void onChangedRights(Runnable check) {
        checkWaits = check;
    }

    /// Ends the waits of commands `Q.*` whose rights are lost or unconfirmed. May be called by any
    /// thread.
    void checkWaits() {
        checkWaits.run();
    }

    /// Whether a command waits for data. May be called by any thread.
    public boolean isBlocked() {
        return blocked != null;
    }

    /// Ends a command that waits for data, and returns whether there was one. May be called by any
    /// thread.
    public boolean unblock(Reply reply) {
        Predicate<Reply> ending = blocked;
        return ending != null && ending.test(reply);
    }

    ListenerRole role() {
        return role;
    }

    /// The next request begins.
    public void begin() {
        permit = null;
        command = "";
        replyMapping = UnaryOperator.identity();
        silent = repliesOff || skipsNext;
        skipsNext = false;
    }

    /// The request has a valid number of arguments.
    public void began(String name, long nowNanos) {
        activeNanos = nowNanos;
        command = name;
        lastCommand = name;
    }

    /// Name of the present command; empty if it was refused.
    String command() {
        return command;
    }

    /// Whether the client does not want an answer to the present request.
    boolean isSilent() {
        return silent;
    }

    /// `CLIENT REPLY ON | OFF | SKIP`.
    public Reply replies(String mode) throws RefusedException {
        switch (mode) {
            case "on", "off" -> {
                repliesOff = mode.equals("off");
                silent = repliesOff;
            }
            case "skip" -> {
                skipsNext = !repliesOff;
                silent = true;
            }
            default -> throw RefusedException.syntax();
        }
        return Reply.OK;
    }

    public long id() {
        return id;
    }

    /// Name that the client has given itself; may be empty.
    String name() {
        return name;
    }

    public String remote() {
        return remote;
    }

    public String local() {
        return local;
    }

    public long ageSeconds(long nowNanos) {
        return (nowNanos - openedNanos) / 1_000_000_000;
    }

    /// Version of Redis whose commands and replies are implemented.
    public static String redisVersion() {
        return VERSION;
    }

    public Reply reset() {
        admit();
        protocol = Protocol.RESP2;
        readOnly = false;
        repliesOff = false;
        silent = false;
        name = "";
        return new Reply.Simple("RESET");
    }

    /// `HELLO [version [AUTH user password] [SETNAME name]]`.
    public Reply hello(List<Bytes> request) throws RefusedException {
        Protocol wanted = protocol;
        if (request.size() > 1) {
            OptionalLong version = Decimal.parse(request.get(1));
            if (version.isEmpty()) {
                throw RefusedException.because(
                        "ERR Protocol version is not an integer or out of range");
            }
            if (version.getAsLong() != 2 && version.getAsLong() != 3) {
                throw RefusedException.because("NOPROTO unsupported protocol version");
            }
            wanted = version.getAsLong() == 2 ? Protocol.RESP2 : Protocol.RESP3;
        }
        String newName = name;
        for (int i = 2; i < request.size(); i++) {
            String option = CommandSpec.lower(request.get(i));
            if (option.equals("auth") && i + 2 < request.size()) {
                logIn(request.get(i + 1).toUtf8(), request.get(i + 2));
                i += 2;
                continue;
            }
            if (!option.equals("setname") || i + 1 == request.size()) {
                throw RefusedException.because(
                        "ERR Syntax error in HELLO option '" + request.get(i).toUtf8() + "'");
            }
            newName = checkName(request.get(++i));
        }
        if (user.equals(Users.NONE)) {
            throw RefusedException.because(
                    "NOAUTH HELLO must be called with the client already authenticated, otherwise"
                            + " the HELLO <proto> AUTH <user> <pass> option can be used to"
                            + " authenticate the client and select the RESP protocol version at the"
                            + " same time");
        }
        name = newName;
        protocol = wanted;
        return Reply.map(
                Reply.text("server"),
                Reply.text("redis"),
                Reply.text("version"),
                Reply.text(VERSION),
                Reply.text("proto"),
                new Reply.Int(protocol == Protocol.RESP3 ? 3 : 2),
                Reply.text("id"),
                new Reply.Int(id),
                Reply.text("mode"),
                Reply.text(role == ListenerRole.PLAIN ? "standalone" : "cluster"),
                Reply.text("role"),
                Reply.text(role == ListenerRole.REPLICA ? "replica" : "master"),
                Reply.text("modules"),
                Reply.list());
    }

    /// `CLIENT …`.
    public Reply client(List<Bytes> request, long nowNanos) throws RefusedException {
        String subcommand = CommandSpec.lower(request.get(1));
        boolean fits =
                switch (subcommand) {
                    case "id", "getname", "info" -> request.size() == 2;
                    case "setname", "no-evict", "no-touch" -> request.size() == 3;
                    case "setinfo" -> request.size() == 4;
                    default -> throw unknownSubcommand("CLIENT", request.get(1));
                };
        if (!fits) {
            throw RefusedException.arity("client|" + subcommand);
        }
        return switch (subcommand) {
            case "id" -> new Reply.Int(id);
            case "getname" -> name.isEmpty() ? Reply.NIL : Reply.text(name);
            case "info" -> new Reply.Verbatim(describe(nowNanos) + "\n");
            case "setname" -> {
                name = checkName(request.get(2));
                yield Reply.OK;
            }
            case "setinfo" -> setInfo(request.get(2), request.get(3));
            default -> switchOption(CommandSpec.lower(request.get(2)));
        };
    }

    private static Reply switchOption(String value) throws RefusedException {
        if (!value.equals("on") && !value.equals("off")) {
            throw RefusedException.syntax();
        }
        return Reply.OK;
    }

    private Reply setInfo(Bytes attribute, Bytes value) throws RefusedException {
        String text = checkText(value, attribute.toUtf8());
        switch (CommandSpec.lower(attribute)) {
            case "lib-name" -> library = text;
            case "lib-ver" -> libraryVersion = text;
            default ->
                    throw RefusedException.because(
                            "ERR Unrecognized option '" + attribute.toUtf8() + "'");
        }
        return Reply.OK;
    }

    /// One line of `CLIENT LIST`. May be called by any thread.
    public String describe(long nowNanos) {
        long ageSeconds = ageSeconds(nowNanos);
        return "id=%d addr=%s laddr=%s name=%s age=%d idle=%d flags=%s db=%d cmd=%s user=%s resp=%d lib-name=%s lib-ver=%s"
                .formatted(
                        id,
                        remote,
                        local,
                        name,
                        ageSeconds,
                        Math.max(0, nowNanos - activeNanos) / 1_000_000_000,
                        isBlocked() ? "b" : subscriptions() > 0 ? "P" : "N",
                        databaseNumber(),
                        lastCommand,
                        user,
                        protocol == Protocol.RESP3 ? 3 : 2,
                        library,
                        libraryVersion);
    }

    private static String checkName(Bytes wanted) throws RefusedException {
        return checkText(wanted, "Client names");
    }

    private static String checkText(Bytes wanted, String what) throws RefusedException {
        String text = wanted.toUtf8();
        if (wanted.length() > NAME_BYTES_MAX || text.chars().anyMatch(c -> c < '!' || c > '~')) {
            throw RefusedException.because(
                    "ERR " + what + " cannot contain spaces, newlines or special characters.");
        }
        return text;
    }

    /// `AUTH [user] password`.
    public Reply auth(List<Bytes> request) throws RefusedException {
        if (request.size() > 3) {
            throw RefusedException.syntax();
        }
        boolean isNamed = request.size() == 3;
        if (!isNamed && users.initial().equals(Users.DEFAULT)) {
            throw RefusedException.because(
                    "ERR AUTH <password> called without any password configured for the default"
                            + " user. Are you sure your configuration is correct?");
        }
        logIn(isNamed ? request.get(1).toUtf8() : Users.DEFAULT, request.getLast());
        return Reply.OK;
    }

    private synchronized void logIn(String wanted, Bytes password) throws RefusedException {
        String seen = users.restored();
        AccessRules rules = users.logIn(wanted, password, this);
        restored = seen;
        ownRules = null;
        login = rules.hasNoPassword() ? Login.WITHOUT_PASSWORD : Login.WITH_PASSWORD;
        user = wanted;
    }

    public static RefusedException unknownSubcommand(String command, Bytes name) {
        String shown = name.toUtf8();
        String start = shown.substring(0, Math.min(128, shown.length()));
        return RefusedException.because(
                "ERR unknown subcommand '" + start + "'. Try " + command + " HELP.");
    }
}
