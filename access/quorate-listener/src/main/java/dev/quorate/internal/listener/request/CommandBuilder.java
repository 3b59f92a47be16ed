package dev.quorate.internal.listener.request;

import dev.quorate.types.Bytes;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Collects the definition of a command, from [CommandFamily] to [#runs].
///
/// @param <H> type of its handler
public final class CommandBuilder<H> {
    private static final List<AclCategory> FOR_ADMINISTRATORS =
            List.of(AclCategory.ADMIN, AclCategory.DANGEROUS);

    private final CommandGroup group;
    private final String name;
    private final int arity;
    private final Set<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    private KeySpec keySpec = KeySpec.NONE;
    private int since;
    private @Nullable BiFunction<List<Bytes>, Bytes, ? extends Enum<?>> event;

    private List<AclCategory> added = List.of();
    private List<AclCategory> removed = List.of();
    private @Nullable Set<AclCategory> categoriesBeforeV4;
    private List<String> subcommands = List.of();
    private List<String> adminSubcommands = List.of();
    private Predicate<List<Bytes>> readsKeys = _ -> true;
    private ChannelUse channels = ChannelUse.NONE;
    private int secretsFrom = Integer.MAX_VALUE;

    private Blocking blocking = Blocking.NEVER;
    private ReplySize reply = ReplySize.NUMBERS;

    private @Nullable InTransaction inTransaction;
    private boolean isForSubscribers;

    private String redisVersion = "";
    private String complexity = "";
    private String summary = "";
    private String difference = "";
    private List<CommandTip> tips = List.of();

    CommandBuilder(CommandGroup group, String name, int arity) {
        this.group = group;
        this.name = name;
        this.arity = arity;
    }

    CommandBuilder<H> flags(CommandFlag... more) {
        flags.addAll(List.of(more));
        return this;
    }

    /// Its only key is at this position.
    public CommandBuilder<H> key(int position) {
        return keys(position, position);
    }

    /// Its keys are in this range; negative positions count from the end.
    public CommandBuilder<H> keys(int first, int last) {
        return keys(new KeySpec.Range(first, last, 1));
    }

    /// Where its keys are.
    public CommandBuilder<H> keys(KeySpec spec) {
        keySpec = spec;
        boolean isMovable = spec instanceof KeySpec.Counted || spec instanceof KeySpec.AfterStreams;
        return isMovable ? flags(CommandFlag.MOVABLEKEYS) : this;
    }

    /// Its keys follow their number, which is at this position.
    public CommandBuilder<H> countedKeys(int position) {
        return keys(new KeySpec.Counted(position, KeySpec.NONE));
    }

    /// Its first argument is a key, and the second the number of those that follow.
    public CommandBuilder<H> targetAndCountedKeys() {
        return keys(new KeySpec.Counted(2, KeySpec.FIRST));
    }

    /// It waits for elements.
    public CommandBuilder<H> blocks(Blocking on) {
        blocking = on;
        return flags(CommandFlag.BLOCKING);
    }

    /// Its reply may be larger than [ReplySize#NUMBERS].
    public CommandBuilder<H> reply(ReplySize size) {
        reply = size;
        return this;
    }

    /// Replaces the default: commands with keys are queued, others refused.
    public CommandBuilder<H> inTransaction(InTransaction way) {
        inTransaction = way;
        return this;
    }

    /// RESP2 clients with subscriptions may send it.
    public CommandBuilder<H> forSubscribers() {
        isForSubscribers = true;
        return this;
    }

    /// The first cluster version that has it. Required for commands that replicas execute.
    public CommandBuilder<H> since(int clusterVersion) {
        since = clusterVersion;
        return this;
    }

    /// The event of the keys that it changes.
    public CommandBuilder<H> emits(Enum<?> always) {
        return emits((_, _) -> always);
    }

    /// Sets the event of the changed keys, if that depends on the request or the key.
    public CommandBuilder<H> emits(BiFunction<List<Bytes>, Bytes, ? extends Enum<?>> choice) {
        event = choice;
        return this;
    }

    /// Categories besides those that follow from its group and flags.
    public CommandBuilder<H> alsoIn(AclCategory... categories) {
        added = List.of(categories);
        return this;
    }

    /// Categories that it lacks in spite of its group and flags.
    public CommandBuilder<H> notIn(AclCategory... categories) {
        removed = List.of(categories);
        return this;
    }

    /// All its categories for scripts before cluster version 4, if they were different.
    public CommandBuilder<H> categoriesBeforeV4(AclCategory... categories) {
        categoriesBeforeV4 = Set.of(categories);
        return this;
    }

    /// Its subcommands, separated by spaces.
    public CommandBuilder<H> subcommands(String names) {
        subcommands = List.of(names.split(" ", -1));
        return this;
    }

    /// Further subcommands, which are also in `@admin` and `@dangerous`.
    public CommandBuilder<H> adminSubcommands(String names) {
        adminSubcommands = List.of(names.split(" ", -1));
        return this;
    }

    /// Its reply reveals little about its keys, so it needs no right to read them.
    public CommandBuilder<H> onlyWrites() {
        return readsKeysIf(_ -> false);
    }

    /// Only some requests need the right to read their keys.
    public CommandBuilder<H> readsKeysIf(Predicate<List<Bytes>> condition) {
        readsKeys = condition;
        return this;
    }

    /// It needs the right to channels.
    public CommandBuilder<H> channels(ChannelUse use) {
        channels = use;
        return this;
    }

    /// Arguments from this position on may be passwords, and are never shown.
    public CommandBuilder<H> secretsFrom(int position) {
        secretsFrom = position;
        return this;
    }

    /// Tips for cluster clients.
    public CommandBuilder<H> tips(CommandTip... all) {
        tips = List.of(all);
        return this;
    }

    /// Its documentation; see [CommandSpec.Doc].
    public CommandBuilder<H> doc(String firstRedisVersion, String time, String sentence) {
        redisVersion = firstRedisVersion;
        complexity = time;
        summary = sentence;
        return this;
    }

    /// How it deviates from Redis.
    public CommandBuilder<H> differs(String sentence) {
        difference = sentence;
        return this;
    }

    /// Ends the definition.
    public CommandDefinition<H> runs(H handler) {
        InTransaction usual =
                keySpec.equals(KeySpec.NONE) ? InTransaction.REFUSED : InTransaction.QUEUED;
        var dispatch =
                new CommandSpec.Dispatch(
                        blocking,
                        reply,
                        inTransaction == null ? usual : inTransaction,
                        isForSubscribers);
        var doc = new CommandSpec.Doc(redisVersion, complexity, summary, difference, tips);
        return new CommandDefinition<>(
                new CommandSpec(
                        name,
                        arity,
                        group,
                        Collections.unmodifiableSet(flags),
                        keySpec,
                        since,
                        event,
                        access(),
                        dispatch,
                        doc),
                handler);
    }

    private CommandSpec.Access access() {
        Set<AclCategory> categories = categories(List.of());
        Map<String, Set<AclCategory>> bySubcommand = new TreeMap<>();
        subcommands.forEach(one -> bySubcommand.put(one, categories));
        adminSubcommands.forEach(one -> bySubcommand.put(one, categories(FOR_ADMINISTRATORS)));
        return new CommandSpec.Access(
                categories,
                categoriesBeforeV4 == null ? categories : categoriesBeforeV4,
                Collections.unmodifiableMap(bySubcommand),
                readsKeys,
                channels,
                secretsFrom);
    }

    private Set<AclCategory> categories(List<AclCategory> more) {
        Set<AclCategory> all = EnumSet.of(group.category());
        if (group == CommandGroup.QUORATE) {
            // stored rules such as +@read or +@slow must not allow them (rule C5)
            return Collections.unmodifiableSet(all);
        }
        all.add(flags.contains(CommandFlag.FAST) ? AclCategory.FAST : AclCategory.SLOW);
        for (CommandFlag flag : flags) {
            switch (flag) {
                case WRITE -> all.add(AclCategory.WRITE);
                case READONLY -> all.add(AclCategory.READ);
                case BLOCKING -> all.add(AclCategory.BLOCKING);
                case ADMIN -> all.addAll(FOR_ADMINISTRATORS);
                default -> {}
            }
        }
        all.addAll(added);
        all.addAll(more);
        removed.forEach(all::remove);
        return Collections.unmodifiableSet(all);
    }
}
