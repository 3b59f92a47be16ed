package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.ReplySize;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;

/// Executes commands on keys of any type.
public final class KeyCommands {
    private static final CommandFamily<CallHandler<KeyCommands>> GENERIC =
            new CommandFamily<>(CommandGroup.GENERIC);

    /// What a row takes beside its name and value.
    private static final long ROW_BYTES = 28;

    private static final long SAMPLES = 5;
    private static final long SAMPLES_MAX = 1_000;
    private static final long SAMPLE_BYTES_MAX = 8 << 20;

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<KeyCommands>>> COMMANDS =
            List.of(
                    GENERIC.write("copy", -3, DENYOOM)
                            .keys(1, 2)
                            .since(V2)
                            .emits(KeyEvent.COPY_TO)
                            .doc("6.2.0", "O(N)", "Copies a key to another.")
                            .differs(
                                    Differences.STORING
                                            + " Between slots it locks both, and fails after a"
                                            + " minute.")
                            .runs(KeyCommands::copy),
                    new CommandFamily<CallHandler<KeyCommands>>(CommandGroup.SERVER)
                            .read("memory", -3)
                            .key(2)
                            .subcommands("help usage")
                            .since(ClusterVersion.V4)
                            .doc("4.0.0", "O(1)", "Estimates the size of a key.")
                            .differs(
                                    "Only USAGE, which is the uncompressed size on disk; at most"
                                        + " 1,000 SAMPLES. It counts all pages of a long string.")
                            .runs(KeyCommands::usage),
                    GENERIC.read("object", -3)
                            .key(2)
                            .subcommands("encoding freq help idletime refcount")
                            .since(V2)
                            .doc("2.2.3", "O(1)", "Tells how a key is stored.")
                            .differs("ENCODING is an estimate, IDLETIME is 0, and FREQ is refused.")
                            .runs(KeyCommands::describe),
                    GENERIC.write("rename", 3)
                            .keys(1, 2)
                            .since(V2)
                            .emits(KeyEvent.fromTo(KeyEvent.RENAME_FROM, KeyEvent.RENAME_TO))
                            .doc("1.0.0", "O(1)", "Gives a key another name.")
                            .differs(
                                    "Takes constant time within a slot. Between slots it copies all"
                                        + " elements and locks both slots; after a minute it fails"
                                        + " and changes nothing.")
                            .runs(on -> on.rename(/* onlyIfAbsent= */ false)),
                    GENERIC.write("renamenx", 3, FAST)
                            .keys(1, 2)
                            .since(V2)
                            .emits(KeyEvent.fromTo(KeyEvent.RENAME_FROM, KeyEvent.RENAME_TO))
                            .doc("1.0.0", "O(1)", "Gives a key another name that no key has.")
                            .differs("As for RENAME.")
                            .runs(on -> on.rename(/* onlyIfAbsent= */ true)),
                    GENERIC.write("sort", -2, DENYOOM)
                            .keys(new KeySpec.SourceAndStore(/* mayStore= */ true))
                            .reply(ReplySize.MANY_VALUES)
                            .alsoIn(
                                    AclCategory.DANGEROUS,
                                    AclCategory.LIST,
                                    AclCategory.SET,
                                    AclCategory.SORTEDSET)
                            .notIn(AclCategory.KEYSPACE)
                            .categoriesBeforeV4(
                                    AclCategory.KEYSPACE, AclCategory.SLOW, AclCategory.WRITE)
                            .since(V2)
                            .emits(KeyEvent.SORTSTORE)
                            .doc(
                                    "1.0.0",
                                    "O(N*log(N))",
                                    "Returns or stores the sorted elements of a list or a set.")
                            .differs(
                                    "GET, and BY with a pattern, need the plain port and the right"
                                        + " to read all keys. They find only keys of the selected"
                                        + " database.")
                            .runs(on -> on.sort(/* mayStore= */ true)),
                    GENERIC.read("sort_ro", -2)
                            .keys(new KeySpec.SourceAndStore(/* mayStore= */ false))
                            .reply(ReplySize.MANY_VALUES)
                            .alsoIn(
                                    AclCategory.DANGEROUS,
                                    AclCategory.LIST,
                                    AclCategory.SET,
                                    AclCategory.SORTEDSET)
                            .notIn(AclCategory.KEYSPACE)
                            .categoriesBeforeV4(
                                    AclCategory.KEYSPACE, AclCategory.READ, AclCategory.SLOW)
                            .since(V2)
                            .doc(
                                    "7.0.0",
                                    "O(N*log(N))",
                                    "Returns the sorted elements of a list or a set.")
                            .differs("As for SORT.")
                            .runs(on -> on.sort(/* mayStore= */ false)));

    private static final Reply ZERO = new Reply.Int(0);
    private static final Reply ONE = new Reply.Int(1);

    /// Sizes from which on Redis stores values in another way.
    private static final int SHORT_STRING = 44;

    private static final int SMALL_COLLECTION = 128;

    private final Invocation call;
    private final Keyspace keys;
    private final Words words;
    private final long now;
    private final Sorting sorting;

    public KeyCommands(Invocation call) {
        this.call = call;
        this.keys = call.keys();
        this.words = call.words();
        this.now = call.now();
        this.sorting = new Sorting(call);
    }

    private Reply sort(boolean mayStore) {
        return sorting.execute(words, mayStore, now);
    }

    private Reply rename(boolean onlyIfAbsent) {
        Bytes from = words.next();
        Bytes to = words.next();
        Cell cell = keys.live(from, now);
        if (cell == null) {
            return new Reply.Failure("ERR no such key");
        }
        if (onlyIfAbsent && keys.live(to, now) != null) {
            return ZERO;
        }
        if (keys.held() != null && KeySlot.of(from.toByteArray()) != KeySlot.of(to.toByteArray())) {
            Cell copy = new ElementCopy(call, from, cell).under(to, now);
            keys.remove(from);
            keys.put(to, copy);
        } else if (!from.equals(to)) {
            keys.rename(from, to, cell);
        }
        return onlyIfAbsent ? ONE : Reply.OK;
    }

    private Reply copy() {
        Bytes from = words.next();
        Bytes to = words.next();
        boolean replaces = false;
        while (words.hasMore()) {
            switch (words.option()) {
                case "replace" -> replaces = true;
                case "db" -> {
                    if (words.integer()
                            != (keys.semantics().checksEdgeArguments()
                                    ? Database.of(to).number()
                                    : 0)) {
                        throw new RefusedWrite(
                                "ERR Copying to another database is not allowed in cluster mode");
                    }
                }
                default -> throw Words.syntax();
            }
        }
        if (from.equals(to)) {
            throw new RefusedWrite("ERR source and destination objects are the same");
        }
        Cell cell = keys.live(from, now);
        if (cell == null || (!replaces && keys.live(to, now) != null)) {
            return ZERO;
        }
        keys.put(to, new ElementCopy(call, from, cell).under(to, now));
        return ONE;
    }

    /// `MEMORY USAGE key [SAMPLES count]`.
    private Reply usage() {
        if (!words.has("usage")) {
            throw new RefusedWrite("ERR unknown subcommand. Only MEMORY USAGE is supported.");
        }
        Bytes key = words.next();
        long wanted = words.has("samples") ? words.atLeast(0, "ERR syntax error") : SAMPLES;
        words.end();
        Cell cell = keys.live(key, now);
        if (cell == null) {
            return Reply.NIL;
        }
        if (cell.isPaged()) {
            return new Reply.Int(ROW_BYTES * (1 + cell.fields()) + key.length() + cell.length());
        }
        long most = wanted == 0 ? SAMPLES_MAX : Math.min(wanted, SAMPLES_MAX);
        long[] sample = {0, 0};
        if (cell.isCollection()) {
            keys.elements()
                    .visitFields(
                            key,
                            cell,
                            Bytes.EMPTY,
                            (name, value) -> {
                                sample[1] += ROW_BYTES + name.length() + value.length();
                                return ++sample[0] < most && sample[1] < SAMPLE_BYTES_MAX;
                            });
        }
        long rows = sample[0] == 0 ? 0 : cell.fields() * (cell.kind() == Cell.SORTED_SET ? 2 : 1);
        return new Reply.Int(
                ROW_BYTES
                        + key.length()
                        + cell.value().length()
                        + rows * sample[1] / Math.max(1, sample[0]));
    }

    private Reply describe() {
        String subcommand = words.option();
        Cell cell = keys.live(words.next(), now);
        words.end();
        if (cell == null) {
            return Reply.NIL;
        }
        return switch (subcommand) {
            case "encoding" -> Reply.text(encoding(cell));
            case "refcount" -> ONE;
            case "idletime" -> ZERO;
            default -> throw new RefusedWrite("ERR unknown subcommand. Try OBJECT HELP.");
        };
    }

    /// The name that clients expect for such a value.
    private static String encoding(Cell cell) {
        boolean isSmall = cell.isCollection() && cell.fields() <= SMALL_COLLECTION;
        return switch (cell.kind()) {
            case Cell.STRING -> {
                String text = cell.value().length() <= SHORT_STRING ? "embstr" : "raw";
                yield Decimal.parse(cell.value()).isPresent() ? "int" : text;
            }
            case Cell.PAGED_STRING -> "raw";
            case Cell.LIST -> isSmall ? "listpack" : "quicklist";
            case Cell.SORTED_SET -> isSmall ? "listpack" : "skiplist";
            case Cell.STREAM -> "stream";
            default -> isSmall ? "listpack" : "hashtable";
        };
    }
}
