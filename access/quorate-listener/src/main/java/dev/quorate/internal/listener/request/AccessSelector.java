package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.request.RefusedException.Reason;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Commands together with the keys and channels that they may use: the selectors of Redis. Every
/// user has one, and may have more. Immutable.
///
/// Scripts are checked on every replica when their log entry is applied. So a change of what the
/// rules allow must depend on the version of the entry.
///
/// @param keys rules such as `~app:*`, `%R~*`
/// @param channels rules such as `&news`
/// @param commands rules such as `+@all`, `-get`; the last one that concerns a command decides
public record AccessSelector(List<String> keys, List<String> channels, List<String> commands) {
    /// Allows nothing.
    static final AccessSelector NOTHING = new AccessSelector(List.of(), List.of(), List.of());

    /// Allows all commands of Redis.
    static final AccessSelector EVERYTHING =
            new AccessSelector(List.of("~*"), List.of("&*"), List.of("+@all"));

    /// The rule for the commands `Q.*`, which `+@all` does not include (rule C5).
    private static final String QUORATE = "+@quorate";

    /// Allows everything, and the commands `Q.*`.
    static final AccessSelector WITH_QUORATE = EVERYTHING.withCommands(List.of("+@all", QUORATE));

    public AccessSelector {
        keys = List.copyOf(keys);
        channels = List.copyOf(channels);
        commands = List.copyOf(commands);
    }

    /// The rules, separated by spaces, as in `ACL LIST`.
    String text() {
        List<String> words = new ArrayList<>(keys);
        if (!channels.equals(EVERYTHING.channels)) {
            words.add("resetchannels");
        }
        words.addAll(channels);
        words.add(commandsText());
        return String.join(" ", words);
    }

    /// The rules for commands, as in `ACL GETUSER`.
    public String commandsText() {
        boolean isFromAll = !commands.isEmpty() && commands.getFirst().equals("+@all");
        String text = String.join(" ", commands);
        return isFromAll ? text : ("-@all " + text).strip();
    }

    /// Adds a rule.
    ///
    /// @throws RefusedException if it is invalid
    AccessSelector with(String rule) throws RefusedException {
        return switch (rule.toLowerCase(Locale.ROOT)) {
            case "allkeys" -> withKeys(EVERYTHING.keys);
            case "resetkeys" -> withKeys(List.of());
            case "allchannels" -> withChannels(EVERYTHING.channels);
            case "resetchannels" -> withChannels(List.of());
            case "allcommands", "+@all" ->
                    withCommands(
                            Stream.concat(
                                            EVERYTHING.commands.stream(),
                                            commands.stream().filter(AccessSelector::isOnQuorate))
                                    .toList());
            case "nocommands", "-@all" -> withCommands(List.of());
            default ->
                    switch (rule.isEmpty() ? ' ' : rule.charAt(0)) {
                        case '~' -> withKeys(AccessRules.plus(keys, rule));
                        case '%' -> withKeys(AccessRules.plus(keys, checkedKeys(rule)));
                        case '&' -> withChannels(AccessRules.plus(channels, rule));
                        case '+', '-' ->
                                withCommands(AccessRules.plus(commands, checkedCommand(rule)));
                        default -> throw AccessRules.syntax(rule);
                    };
        };
    }

    private static boolean isOnQuorate(String rule) {
        return rule.substring(1).equals("@quorate") || rule.startsWith("q.", 1);
    }

    /// A copy without the rules on the commands `Q.*`, which no script can use.
    AccessSelector forScripts() {
        return withCommands(commands.stream().filter(rule -> !isOnQuorate(rule)).toList());
    }

    /// Why a further pattern would have no effect; empty if it has one, or the rule is no pattern.
    String problemOf(String rule) {
        boolean isKeys = rule.startsWith("~") || rule.startsWith("%");
        List<String> all = isKeys ? EVERYTHING.keys : EVERYTHING.channels;
        if ((isKeys || rule.startsWith("&"))
                && all.equals(isKeys ? keys : channels)
                && !all.contains(rule)) {
            String kind = isKeys ? "keys" : "channels";
            return "Adding a pattern after the * pattern (or the 'all%s' flag) is not valid and does not have any effect. Try 'reset%s' to start with an empty list of %s"
                    .formatted(kind, kind, isKeys ? "patterns" : kind);
        }
        return "";
    }

    private AccessSelector withKeys(List<String> rules) {
        List<String> all = rules.contains("~*") ? EVERYTHING.keys : rules;
        return new AccessSelector(all, channels, commands);
    }

    private AccessSelector withChannels(List<String> rules) {
        List<String> all = rules.contains("&*") ? EVERYTHING.channels : rules;
        return new AccessSelector(keys, all, commands);
    }

    private AccessSelector withCommands(List<String> rules) {
        return new AccessSelector(keys, channels, rules);
    }

    private static String checkedKeys(String rule) throws RefusedException {
        int tilde = rule.indexOf('~');
        String access = tilde < 0 ? "" : rule.substring(1, tilde).toUpperCase(Locale.ROOT);
        return switch (access) {
            case "RW", "WR" -> rule.substring(tilde);
            case "R", "W" -> "%" + access + rule.substring(tilde);
            default -> throw AccessRules.syntax(rule);
        };
    }

    private static String checkedCommand(String rule) throws RefusedException {
        String checked = rule.toLowerCase(Locale.ROOT);
        if (checked.length() < 2 || checked.equals("+@") || checked.equals("-@")) {
            throw AccessRules.syntax(rule);
        }
        return checked;
    }

    /// The reason why a command on its keys and channels is not allowed; null if it is.
    ///
    /// @param request with a valid number of arguments
    @Nullable RefusedException refusal(CommandSpec spec, List<Bytes> request, int version) {
        if (spec.group() == CommandGroup.QUORATE) {
            return guardedRefusal(spec, request);
        }
        if (!mayRun(spec, request, version)) {
            return RefusedException.denied(
                    Reason.COMMAND,
                    spec.name(),
                    "NOPERM this user has no permissions to run the '" + spec.name() + "' command");
        }
        return spec.group() == CommandGroup.PUBSUB
                ? channelRefusal(spec, request)
                : keyRefusal(spec, request, version);
    }

    private @Nullable RefusedException guardedRefusal(CommandSpec spec, List<Bytes> request) {
        if (!mayRun(spec, request, ClusterVersion.LATEST)) {
            return RefusedException.denied(
                    Reason.COMMAND,
                    spec.name(),
                    "NOPERM this user has no permissions to run the '%s' command: it needs %s, which +@all does not include"
                            .formatted(spec.name(), QUORATE));
        }
        for (GuardedName guarded : GuardedName.of(spec, request)) {
            if (!keys.equals(EVERYTHING.keys)
                    && !matches(keys, guarded.isWritten() ? "%W~" : "%R~", guarded.name())) {
                return AccessRules.denied(
                        guarded.name().toUtf8(), guarded.isWritten() ? "write" : "read");
            }
        }
        return null;
    }

    /// See [AccessRules#mayWrite].
    boolean mayWrite(CommandSpec spec, List<Bytes> request, Bytes name) {
        return mayRun(spec, request, ClusterVersion.LATEST) && matches(keys, "%W~", name);
    }

    /// See [AccessRules#mayFollow].
    boolean mayRead(CommandSpec spec, List<Bytes> request, @Nullable Bytes name) {
        return mayRun(spec, request, ClusterVersion.LATEST)
                && (name == null || readsAllKeys() || matches(keys, "%R~", name));
    }

    /// Whether the last rule about all commands that read allows them.
    boolean hasReadCategory() {
        return commands.reversed().stream()
                .filter(rule -> List.of("@all", "@read").contains(rule.substring(1)))
                .findFirst()
                .orElse("-")
                .startsWith("+");
    }

    private @Nullable RefusedException keyRefusal(
            CommandSpec spec, List<Bytes> request, int version) {
        if (keys.equals(EVERYTHING.keys)) {
            return null;
        }
        int position = 0;
        for (Bytes key : spec.keys(request)) {
            KeyRights needed = KeyRights.of(spec, request, position++, version);
            if ((needed.reads() && !matches(keys, "%R~", key))
                    || (needed.writes() && !matches(keys, "%W~", key))) {
                return RefusedException.denied(
                        Reason.KEY,
                        key.toUtf8(),
                        "NOPERM this user has no permissions to access one of the keys used as"
                                + " arguments");
            }
        }
        return null;
    }

    private @Nullable RefusedException channelRefusal(CommandSpec spec, List<Bytes> request) {
        ChannelUse use = spec.access().channels();
        int last =
                switch (use) {
                    case NONE -> 1;
                    case FIRST -> 2;
                    case ALL, PATTERNS -> request.size();
                };
        for (Bytes channel : request.subList(1, last)) {
            if (!mayUse(channel, use == ChannelUse.PATTERNS)) {
                return RefusedException.denied(
                        Reason.CHANNEL,
                        channel.toUtf8(),
                        "NOPERM this user has no permissions to access one of the channels used as"
                                + " arguments");
            }
        }
        return null;
    }

    private boolean mayRun(CommandSpec spec, List<Bytes> request, int version) {
        boolean isInAll = spec.group() != CommandGroup.QUORATE;
        if (commands.equals(WITH_QUORATE.commands)
                || (isInAll && commands.equals(EVERYTHING.commands))) {
            return true;
        }
        String subcommand = request.size() > 1 ? CommandSpec.lower(request.get(1)) : "";
        Set<AclCategory> categories = spec.access().categoriesOf(subcommand, version);
        boolean allowed = false;
        for (String rule : commands) {
            String name = rule.substring(1);
            boolean concerns =
                    name.startsWith("@")
                            ? (isInAll && name.equals("@all"))
                                    || includes(categories, name.substring(1))
                            : name.equals(spec.name())
                                    || name.equals(spec.name() + "|" + subcommand);
            allowed = concerns ? rule.startsWith("+") : allowed;
        }
        return allowed;
    }

    private static boolean includes(Set<AclCategory> categories, String name) {
        AclCategory category = AclCategory.named(name);
        return category != null && categories.contains(category);
    }

    /// See [AccessRules#mayUse].
    boolean mayUse(Bytes channel, boolean isPattern) {
        return isPattern
                ? channels.contains("&*") || channels.contains("&" + RuleText.of(channel))
                : matches(channels, "&", channel);
    }

    /// @param special a kind of rule that counts besides `~`
    private static boolean matches(List<String> rules, String special, Bytes name) {
        for (String rule : rules) {
            int start = rule.startsWith("~") ? 1 : rule.startsWith(special) ? special.length() : 0;
            if (start > 0 && new Glob(RuleText.bytes(rule.substring(start))).matches(name)) {
                return true;
            }
        }
        return false;
    }

    boolean readsAllKeys() {
        return keys.contains("~*") || keys.contains("%R~*");
    }
}
