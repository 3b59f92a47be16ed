package dev.quorate.internal.listener.request;

import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Everything about a command except its handler. Made by a [CommandBuilder].
///
/// Every replica checks the commands of a script against these specifications. So a change of
/// arity, keys or access of such a command must depend on the version of the log entry.
///
/// @param name in lower case
/// @param arity number of arguments including the name; a negative number is a minimum
/// @param since first [dev.quorate.internal.types.ClusterVersion] whose log entries may use the
///   command
/// @param event gives the store's keyspace event for a request and a key that it has changed; null
///   for none
public record CommandSpec(
        String name,
        int arity,
        CommandGroup group,
        Set<CommandFlag> flags,
        KeySpec keySpec,
        int since,
        @Nullable BiFunction<List<Bytes>, Bytes, ? extends Enum<?>> event,
        Access access,
        Dispatch dispatch,
        Doc doc) {
    /// What the rules of users are applied to.
    ///
    /// @param categoriesBeforeV4 for scripts in log entries of earlier cluster versions
    /// @param subcommands those of Redis with their categories, also those that are refused here,
    ///   so that its rules are valid
    /// @param readsKeys whether a request needs the right to read its keys
    /// @param secretsFrom position of the first argument that may be a password
    public record Access(
            Set<AclCategory> categories,
            Set<AclCategory> categoriesBeforeV4,
            Map<String, Set<AclCategory>> subcommands,
            Predicate<List<Bytes>> readsKeys,
            ChannelUse channels,
            int secretsFrom) {
        /// The categories of a request under the rules of a cluster version.
        ///
        /// @param subcommand its first argument, in lower case
        Set<AclCategory> categoriesOf(String subcommand, int version) {
            return !PastFeature.FULL_ACL.isIn(version)
                    ? categoriesBeforeV4
                    : subcommands.getOrDefault(subcommand, categories);
        }
    }

    /// How the server treats requests.
    ///
    /// @param reply of the store's `DataCall`; other writes and queries show it by their type
    /// @param isForSubscribers whether a RESP2 client with subscriptions may send it
    public record Dispatch(
            Blocking blocking,
            ReplySize reply,
            InTransaction inTransaction,
            boolean isForSubscribers) {}

    /// For `COMMAND` and the compatibility page.
    ///
    /// @param redisVersion first version of Redis with this command
    /// @param difference deviation from Redis's behaviour; empty for none
    public record Doc(
            String redisVersion,
            String complexity,
            String summary,
            String difference,
            List<CommandTip> tips) {}

    /// Whether a request may have this number of arguments, its name included.
    public boolean fits(int arguments) {
        return arity >= 0 ? arguments == arity : arguments >= -arity;
    }

    /// Whether the command has a flag.
    public boolean has(CommandFlag flag) {
        return flags.contains(flag);
    }

    /// Whether requests have keys.
    public boolean hasKeys() {
        return !keySpec.equals(KeySpec.NONE);
    }

    /// See [KeySpec#of].
    public List<Bytes> keys(List<Bytes> request) {
        return keySpec.of(request);
    }

    /// The first option of a request that reads further keys by a pattern; null for none.
    public @Nullable String patternOption(List<Bytes> request) {
        return keySpec instanceof KeySpec.SourceAndStore sort ? sort.patternOption(request) : null;
    }

    /// The arguments of a command that reads streams; null for other commands.
    public @Nullable StreamReading reading(List<Bytes> request) throws RefusedException {
        return keySpec instanceof KeySpec.AfterStreams(boolean hasGroup)
                ? StreamReading.parse(request, hasGroup)
                : null;
    }

    /// Whether a query with these words waits for an element.
    public boolean waits(List<Bytes> words) {
        return switch (dispatch.blocking()) {
            case NEVER -> false;
            case ON_ANY_KEY, ON_SOURCE, ON_COUNTED_KEYS -> true;
            case ON_STREAMS -> StreamReading.waits(words);
        };
    }

    /// A name or an option, as it is compared.
    public static String lower(Bytes text) {
        return text.toUtf8().toLowerCase(Locale.ROOT);
    }
}
