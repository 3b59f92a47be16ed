package dev.quorate.internal.node.config;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.types.UserText;
import dev.quorate.node.config.ConfigRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.toml.TomlMapper;

/// The effective value of every setting, with its origin. Immutable.
public final class Settings {
    public static final String DEFAULT = "default";
    private static final long SMALL_DISK_BYTES = 512 << 20;

    private static final String VARIABLE_PREFIX = "QUORATE_";
    private static final int TYPO_EDITS_MAX = 2;

    /// Read by commands, not by nodes.
    private static final String COMMAND_TOKEN = "QUORATE_ADMIN_TOKEN";

    private final Map<SettingKey, Effective> values;

    /// The effective value of one setting.
    ///
    /// @param origin `default`, the file's name, the variable's name, or `flag`
    public record Effective(SettingKey setting, String value, String origin) {}

    private Settings(Map<SettingKey, Effective> values) {
        this.values = values;
    }

    /// Reads the file if it exists, then the environment, then the flags; later sources override
    /// earlier ones.
    ///
    /// @param overrides by key, such as `raft.heartbeat`
    /// @throws ConfigRefused if a setting is unknown or its value is not allowed
    public static Settings load(
            Path file, Map<String, String> environment, Map<String, String> overrides) {
        Map<SettingKey, Effective> values = new EnumMap<>(SettingKey.class);
        for (SettingKey setting : SettingKey.values()) {
            values.put(setting, new Effective(setting, setting.defaultText(), DEFAULT));
        }
        if (Files.exists(file)) {
            read(file, values);
        }
        readEnvironment(new TreeMap<>(environment), values);
        overrides.forEach((key, text) -> set(values, "flag", key, text));
        return new Settings(values);
    }

    /// Parses a duration in the format of the settings: `400ms`, `10s`, `15m`, `12h`; or as ISO
    /// 8601, `PT15M`.
    ///
    /// @throws IllegalArgumentException if the text is not a duration; the message states what is
    ///   allowed
    public static Duration parseDuration(String text) {
        if (!SettingType.DURATION.accepts(text)) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not " + SettingType.DURATION.allowed());
        }
        return SettingType.duration(text);
    }

    /// All settings in the order of [SettingKey].
    public List<Effective> explain() {
        return new ArrayList<>(values.values());
    }

    /// The text of a setting.
    public String text(SettingKey setting) {
        return effective(setting).value();
    }

    /// A copy with a smaller default of `journal.segment` on a small disk. Four of the usual
    /// segments would leave no room for a reserve there.
    ///
    /// @param totalBytes of the node's file system; 0 if that is not known
    public Settings onDiskOf(long totalBytes) {
        SettingKey segment = SettingKey.JOURNAL_SEGMENT;
        if (totalBytes == 0
                || totalBytes >= SMALL_DISK_BYTES
                || !effective(segment).origin().equals(DEFAULT)) {
            return this;
        }
        Map<SettingKey, Effective> next = new EnumMap<>(values);
        next.put(segment, new Effective(segment, "16MiB", "small disk"));
        return new Settings(next);
    }

    /// A copy with a value that follows from `cluster.founders`.
    Settings derived(SettingKey setting, String value) {
        Map<SettingKey, Effective> next = new EnumMap<>(values);
        next.put(setting, new Effective(setting, value, SettingKey.CLUSTER_FOUNDERS.key()));
        return new Settings(next);
    }

    public Duration duration(SettingKey setting) {
        return SettingType.duration(text(setting));
    }

    public ReadLevel freshness(SettingKey setting) {
        return SettingType.freshness(text(setting));
    }

    public long bytes(SettingKey setting) {
        return SettingType.bytes(text(setting));
    }

    public int count(SettingKey setting) {
        return Integer.parseInt(text(setting));
    }

    /// An exception for a value that is well-formed but invalid in context.
    public ConfigRefused refuse(SettingKey setting, String why) {
        Effective effective = effective(setting);
        return new ConfigRefused(
                "%s: %s = \"%s\" cannot be used: %s"
                        .formatted(effective.origin(), setting.key(), effective.value(), why));
    }

    private Effective effective(SettingKey setting) {
        Effective effective = values.get(setting);
        if (effective == null) {
            throw new IllegalStateException("no value for " + setting);
        }
        return effective;
    }

    private static void read(Path file, Map<SettingKey, Effective> values) {
        JsonNode root;
        try {
            root = new TomlMapper().readTree(UserText.decode(Files.readAllBytes(file)));
        } catch (JacksonException bad) {
            TokenStreamLocation at = bad.getLocation();
            String where = at == null ? "" : " line " + at.getLineNr();
            String cause = bad.getOriginalMessage();
            // the parser has read a number, and then its unit
            String hint =
                    cause.startsWith("More data after value")
                            ? " Sizes and durations need quotes, such as \"2GiB\"."
                            : "";
            throw new ConfigRefused(file + where + ": not TOML: " + cause + hint);
        } catch (IllegalArgumentException notText) {
            throw new ConfigRefused(file + " " + notText.getMessage());
        } catch (IOException failure) {
            throw new ConfigRefused(file + " cannot be read: " + failure);
        }
        flatten(file, "", root, values);
    }

    private static void flatten(
            Path file, String prefix, JsonNode node, Map<SettingKey, Effective> values) {
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            String key = prefix.isEmpty() ? field.getKey() : prefix + "." + field.getKey();
            if (field.getValue().isObject()) {
                flatten(file, key, field.getValue(), values);
            } else if (field.getValue().isArray()) {
                set(values, file.toString(), key, joined(file, key, field.getValue()));
            } else {
                set(values, file.toString(), key, field.getValue().asString());
            }
        }
    }

    /// A list of addresses, with commas between them.
    private static String joined(Path file, String key, JsonNode list) {
        SettingKey setting = SettingKey.of(key);
        if (setting != null
                && setting.type() != SettingType.HOSTS
                && setting.type() != SettingType.ADDRESSES) {
            throw new ConfigRefused(
                    file + ": " + key + " is a list, but must be " + setting.allowed());
        }
        if (!list.valueStream().allMatch(JsonNode::isString)) {
            throw new ConfigRefused(
                    file + ": " + key + " is a list of other values than addresses in quotes");
        }
        return String.join(",", list.valueStream().map(JsonNode::asString).toList());
    }

    private static void readEnvironment(
            Map<String, String> environment, Map<SettingKey, Effective> values) {
        Map<String, SettingKey> known = new LinkedHashMap<>();
        for (SettingKey setting : SettingKey.values()) {
            known.put(setting.variable(), setting);
        }
        List<String> names = List.copyOf(known.keySet());
        environment.forEach((name, text) -> {
            SettingKey setting = known.get(name);
            if (setting != null) {
                set(values, name, setting.key(), text);
            } else if (inSection(name, names)) {
                throw new ConfigRefused(
                        "environment: there is no setting %s; did you mean %s?"
                                .formatted(name, SettingKey.nearest(name, names)));
            }
        });
    }

    /// A warning for each variable that is ignored, but looks like a setting's, such as
    /// `QUORATE_MEMROY`. Such a variable does not fail the start, because it may belong to another
    /// program.
    public static List<String> misspeltVariables(Map<String, String> environment) {
        List<String> known = Stream.of(SettingKey.values()).map(SettingKey::variable).toList();
        List<String> warnings = new ArrayList<>();
        for (String name : new TreeSet<>(environment.keySet())) {
            String upper = name.toUpperCase(Locale.ROOT);
            if (upper.startsWith("Q") && !known.contains(name)) {
                String nearest = SettingKey.nearest(upper, known);
                if (SettingKey.edits(upper, nearest) <= TYPO_EDITS_MAX
                        || upper.startsWith("QUORATE_MEM")) {
                    warnings.add(
                            "the variable %s has no effect; the nearest setting is %s"
                                    .formatted(name, nearest));
                }
            }
        }
        return warnings;
    }

    /// Whether the variable has the prefix of a section of `quorate.toml`. Others, such as
    /// `QUORATE_ADMIN`, are read by commands and ignored here.
    private static boolean inSection(String name, List<String> known) {
        int end = name.indexOf('_', VARIABLE_PREFIX.length());
        return name.startsWith(VARIABLE_PREFIX)
                && !name.equals(COMMAND_TOKEN)
                && end > 0
                && known.stream().anyMatch(other -> other.startsWith(name.substring(0, end + 1)));
    }

    private static void set(
            Map<SettingKey, Effective> values, String origin, String key, String text) {
        SettingKey setting = SettingKey.of(key);
        if (setting == null && key.endsWith("." + SettingKey.MEMORY.key())) {
            throw new ConfigRefused(
                    "%s: there is no setting %s; put the line with memory before the first [section]"
                            .formatted(origin, key));
        }
        if (setting == null) {
            throw new ConfigRefused(
                    "%s: there is no setting %s; did you mean %s?"
                            .formatted(origin, key, SettingKey.nearest(key, SettingKey.keys())));
        }
        String value = setting.type().normalized(text);
        if (setting == SettingKey.TRACING_ENDPOINT && !setting.type().accepts(value)) {
            // without the text, which may have a password
            throw new ConfigRefused(
                    "%s: %s must be %s; credentials belong in %s"
                            .formatted(
                                    origin,
                                    key,
                                    setting.allowed(),
                                    SettingKey.TRACING_HEADERS_FILE.key()));
        }
        if (!setting.type().accepts(value)) {
            throw new ConfigRefused(
                    "%s: %s = \"%s\" is not allowed; it must be %s"
                            .formatted(origin, key, text, setting.allowed()));
        }
        values.put(setting, new Effective(setting, value, origin));
    }
}
