package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.request.RefusedException.Reason;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A user's passwords, and what the user may do, as described by the rules of `ACL SETUSER`.
/// Immutable.
///
/// @param passwords SHA-256 hashes, in hexadecimal digits
/// @param hasNoPassword whether any password is right
/// @param root what the rules outside of parentheses allow
/// @param selectors each allows more, independently of the others
public record AccessRules(
        boolean isEnabled,
        boolean hasNoPassword,
        List<String> passwords,
        AccessSelector root,
        List<AccessSelector> selectors) {
    /// A new user, who may do nothing.
    public static final AccessRules NOTHING =
            new AccessRules(false, false, List.of(), AccessSelector.NOTHING, List.of());

    /// The user `default` of a cluster that was founded before version 5, until it is changed.
    public static final AccessRules EVERYTHING =
            new AccessRules(true, true, List.of(), AccessSelector.EVERYTHING, List.of());

    /// The user `default` in later clusters: it may also use the commands `Q.*`.
    public static final AccessRules WITH_QUORATE = EVERYTHING.withRoot(AccessSelector.WITH_QUORATE);

    private static final int HASH_DIGITS = 64;

    /// Precedes each word of a selector in [#stored].
    private static final String STORED_SELECTOR = "!";

    public AccessRules {
        passwords = List.copyOf(passwords);
        selectors = List.copyOf(selectors);
    }

    /// Parses rules that were written by [#text] or [#stored].
    ///
    /// @throws RefusedException if a rule is invalid
    public static AccessRules parse(String text) throws RefusedException {
        List<String> words = new ArrayList<>();
        for (String word : text.split(" ", -1)) {
            if (!word.isEmpty()) {
                String rule = RuleText.unescape(word);
                words.add(rule.startsWith(STORED_SELECTOR) ? rule.substring(1) : rule);
            }
        }
        AccessRules rules = NOTHING;
        for (String rule : joined(words)) {
            rules = rules.with(rule);
        }
        return rules;
    }

    /// Joins the words of each selector, which may be one argument of `ACL SETUSER` or several.
    ///
    /// @throws RefusedException if a selector has no end
    public static List<String> joined(List<String> words) throws RefusedException {
        List<String> rules = new ArrayList<>();
        List<String> open = new ArrayList<>();
        for (String word : words) {
            if (open.isEmpty() && !word.startsWith("(")) {
                rules.add(word);
                continue;
            }
            open.add(word);
            if (word.endsWith(")")) {
                rules.add(String.join(" ", open));
                open.clear();
            }
        }
        if (!open.isEmpty()) {
            throw RefusedException.because(
                    "ERR Unmatched parenthesis in acl selector starting at '"
                            + open.getFirst()
                            + "'.");
        }
        return rules;
    }

    /// The rules within the parentheses of a selector; the rule itself if it is none.
    public static List<String> within(String rule) {
        if (!isSelector(rule)) {
            return List.of(rule);
        }
        List<String> words = new ArrayList<>();
        for (String word : rule.substring(1, rule.length() - 1).split(" ", -1)) {
            if (!word.isEmpty()) {
                words.add(word);
            }
        }
        return List.copyOf(words);
    }

    private static boolean isSelector(String rule) {
        return rule.length() > 1 && rule.startsWith("(") && rule.endsWith(")");
    }

    /// The rules, separated by spaces, as in `ACL LIST`.
    public String text() {
        return (userText() + " " + selectorsText()).strip();
    }

    /// The rules as they are stored. Builds that do not support selectors read their words as rules
    /// without effect, so that the user can still log in there.
    public String stored() {
        String more = selectorsText();
        String marked = more.isEmpty() ? "" : (" " + more).replace(" ", " " + STORED_SELECTOR);
        return RuleText.escape(userText() + marked);
    }

    private String userText() {
        List<String> words = new ArrayList<>();
        words.add(isEnabled ? "on" : "off");
        if (hasNoPassword) {
            words.add("nopass");
        }
        passwords.forEach(hash -> words.add("#" + hash));
        words.add(root.text());
        return String.join(" ", words);
    }

    private String selectorsText() {
        return String.join(" ", selectors.stream().map(one -> "(" + one.text() + ")").toList());
    }

    /// The rules for scripts, without passwords; empty if everything is allowed.
    public String permissions() {
        if (root.equals(AccessSelector.WITH_QUORATE)) {
            return "";
        }
        AccessSelector first = root.forScripts();
        List<AccessSelector> more = selectors.stream().map(AccessSelector::forScripts).toList();
        boolean isAll =
                first.equals(AccessSelector.EVERYTHING) || more.contains(AccessSelector.EVERYTHING);
        return isAll
                ? ""
                : RuleText.escape(new AccessRules(isEnabled, true, List.of(), first, more).text());
    }

    /// Adds a rule.
    ///
    /// @throws RefusedException if it is invalid
    public AccessRules with(String rule) throws RefusedException {
        String rest = rule.isEmpty() ? "" : rule.substring(1);
        return switch (rule.toLowerCase(Locale.ROOT)) {
            case "on" -> enabled(true);
            case "off" -> enabled(false);
            case "nopass" -> withPasswords(true, List.of());
            case "resetpass" -> withPasswords(false, List.of());
            case "clearselectors" -> withSelectors(List.of());
            case "reset" -> NOTHING;
            // accepted by Redis for its own dumps
            case "sanitize-payload", "skip-sanitize-payload" -> this;
            default ->
                    switch (rule.isEmpty() ? ' ' : rule.charAt(0)) {
                        case '>' -> withPassword(RuleText.bytes(rest));
                        case '<' -> withoutPassword(rule, hashes(RuleText.bytes(rest)));
                        case '#' -> withPasswords(false, plus(passwords, checkedHash(rule)));
                        case '!' -> withoutPassword(rule, List.of(checkedHash(rule)));
                        case '(' -> withSelectors(plus(selectors, selector(rule)));
                        default -> withRoot(root.with(rule));
                    };
        };
    }

    /// Refuses a client's rule that [#with] accepts in stored rules, but that would not have the
    /// intended effect.
    public void checkNew(String rule) throws RefusedException {
        AccessSelector before = isSelector(rule) ? AccessSelector.NOTHING : root;
        for (String word : within(rule)) {
            if (!word.matches("(?is)[~%&].*|(all|reset)(keys|channels)")) {
                continue;
            }
            String problem = before.problemOf(word);
            if (isSelector(rule) && word.endsWith(")")) {
                problem = "A pattern of a selector cannot end with ')': write '[)]'";
            }
            if (!problem.isEmpty()) {
                throw RefusedException.because(
                        "ERR Error in ACL SETUSER modifier '" + rule + "': " + problem);
            }
            try {
                before = before.with(word);
            } catch (RefusedException _) {
                throw syntax(rule);
            }
        }
    }

    private static AccessSelector selector(String rule) throws RefusedException {
        if (!isSelector(rule)) {
            throw syntax(rule);
        }
        AccessSelector selector = AccessSelector.NOTHING;
        try {
            for (String word : within(rule)) {
                selector = selector.with(word);
            }
        } catch (RefusedException _) {
            throw syntax(rule); // as Redis, which names the whole selector
        }
        return selector;
    }

    private AccessRules enabled(boolean wanted) {
        return new AccessRules(wanted, hasNoPassword, passwords, root, selectors);
    }

    private AccessRules withPasswords(boolean none, List<String> hashes) {
        return new AccessRules(isEnabled, none, hashes, root, selectors);
    }

    /// A copy that also accepts this password, and needs one.
    public AccessRules withPassword(Bytes password) {
        return withPasswords(false, plus(minus(passwords, textHash(password)), hash(password)));
    }

    private AccessRules withoutPassword(String rule, List<String> hashes) throws RefusedException {
        List<String> left = new ArrayList<>(passwords);
        if (!left.removeAll(hashes)) {
            throw RefusedException.because(
                    "ERR Error in ACL SETUSER modifier '"
                            + rule
                            + "': The password you are trying to remove from the user does not"
                            + " exist");
        }
        return withPasswords(hasNoPassword, left);
    }

    private AccessRules withRoot(AccessSelector selector) {
        return new AccessRules(isEnabled, hasNoPassword, passwords, selector, selectors);
    }

    private AccessRules withSelectors(List<AccessSelector> all) {
        return new AccessRules(isEnabled, hasNoPassword, passwords, root, all);
    }

    static <T> List<T> plus(List<T> rules, T rule) {
        List<T> all = minus(rules, rule);
        all.add(rule);
        return all;
    }

    private static <T> List<T> minus(List<T> rules, T rule) {
        List<T> all = new ArrayList<>(rules);
        all.remove(rule);
        return all;
    }

    static RefusedException syntax(String rule) {
        return RefusedException.because(
                "ERR Error in ACL SETUSER modifier '" + rule + "': Syntax error");
    }

    private static String checkedHash(String rule) throws RefusedException {
        String hash = rule.substring(1);
        if (hash.length() != HASH_DIGITS || !hash.matches("[0-9a-f]+")) {
            throw RefusedException.because(
                    "ERR Error in ACL SETUSER modifier '"
                            + rule
                            + "': The password hash must be exactly 64 characters and contain only"
                            + " lowercase hexadecimal characters");
        }
        return hash;
    }

    /// The hash under which a password is stored.
    private static String hash(Bytes password) {
        return Credentials.hashOf(password);
    }

    /// The hash that was stored before cluster version 4: invalid UTF-8 became U+FFFD first.
    private static String textHash(Bytes password) {
        return hash(Bytes.utf8(password.toUtf8()));
    }

    private static List<String> hashes(Bytes password) {
        return List.of(hash(password), textHash(password));
    }

    /// Whether the user may log in with a password.
    public boolean accepts(Bytes password) {
        boolean isRight = hasNoPassword;
        for (String hash : hashes(password)) {
            for (String known : passwords) {
                isRight |=
                        MessageDigest.isEqual(
                                hash.getBytes(StandardCharsets.UTF_8),
                                known.getBytes(StandardCharsets.UTF_8));
            }
        }
        return isEnabled && isRight;
    }

    /// Checks that the user may execute a command on its keys and channels: one selector must allow
    /// all of it.
    ///
    /// @param request with a valid number of arguments
    /// @param version cluster version whose categories apply
    /// @throws RefusedException if not, for the reason of the selector that allows most
    public void check(CommandSpec spec, List<Bytes> request, int version) throws RefusedException {
        RefusedException refusal = root.refusal(spec, request, version);
        for (AccessSelector selector : selectors) {
            refusal =
                    refusal == null
                            ? null
                            : later(refusal, selector.refusal(spec, request, version));
        }
        if (refusal != null) {
            throw refusal;
        }
    }

    /// Whether one selector allows a command `Q.*`, and to write a name such as `lock:report`.
    public boolean mayWrite(CommandSpec spec, List<Bytes> request, String name) {
        return Stream.concat(Stream.of(root), selectors.stream())
                .anyMatch(one -> one.mayWrite(spec, request, Bytes.utf8(name)));
    }

    /// Whether one selector allows `Q.FEED`, and to read a key or a name such as `account:ada`.
    ///
    /// @param isOfStore whether it is a Redis key, which also needs the category `@read`
    /// @param name null for some key
    public boolean mayFollow(
            CommandSpec spec, List<Bytes> request, boolean isOfStore, @Nullable Bytes name) {
        return Stream.concat(Stream.of(root), selectors.stream())
                .anyMatch(one ->
                        one.mayRead(spec, request, name) && (!isOfStore || one.hasReadCategory()));
    }

    /// What precedes the name of a setting in a key pattern. It has no colon, so no entity's name
    /// begins like it.
    public static final String SETTING = "setting/";

    /// The refusal of a name such as `lock:report`.
    ///
    /// @param access `read` or `write`
    public static RefusedException denied(String name, String access) {
        return RefusedException.denied(
                Reason.KEY,
                name,
                "NOPERM this user has no permissions to %s the key '%s'"
                        .formatted(access, PrintableText.line(name)));
    }

    /// Of two refusals the one with the later reason: the command is checked first, then its keys
    /// or channels. Null if there is only one, because the command is allowed then.
    private static @Nullable RefusedException later(
            RefusedException first, @Nullable RefusedException second) {
        return second == null || reason(second).compareTo(reason(first)) > 0 ? second : first;
    }

    private static Reason reason(RefusedException refusal) {
        return refusal.denial() == null ? Reason.COMMAND : refusal.denial().reason();
    }

    /// Whether the user may publish to or subscribe to a channel.
    ///
    /// @param isPattern whether it is a pattern, which must be named by the rules itself
    public boolean mayUse(Bytes channel, boolean isPattern) {
        return root.mayUse(channel, isPattern)
                || selectors.stream().anyMatch(one -> one.mayUse(channel, isPattern));
    }

    /// Refuses a request that reads keys by a pattern, unless the user may read all keys with it.
    public void checkPatterns(CommandSpec spec, List<Bytes> request) throws RefusedException {
        String option = spec.patternOption(request);
        if (option != null
                && Stream.concat(Stream.of(root), selectors.stream())
                        .noneMatch(one ->
                                one.readsAllKeys()
                                        && one.refusal(spec, request, ClusterVersion.LATEST)
                                                == null)) {
            throw RefusedException.because(
                    "ERR "
                            + option
                            + " option of SORT denied due to insufficient ACL permissions.");
        }
    }
}
