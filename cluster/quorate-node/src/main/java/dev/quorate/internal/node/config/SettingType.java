package dev.quorate.internal.node.config;

import dev.quorate.api.ReadLevel;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Syntax and meaning of a setting's text.
public enum SettingType {
    DURATION("a positive duration such as 400ms, 10s, 1h30m or 2d"),
    INTERVAL("a positive duration such as 30m or 24h, or off"),
    SIZE("a positive size such as 512, 64KiB, 64MiB or 4GB"),
    AUTOMATIC_SIZE("a size such as 1536MiB or 8GiB, or auto"),
    COUNT("a whole number above 0"),
    AUTOMATIC_COUNT("a whole number above 0, or auto"),
    ADDRESS("host:port such as 127.0.0.1:7101 or [::1]:7101, or nothing"),
    ADDRESSES("comma-separated addresses such as 10.0.0.1:7101, node2:7101, or nothing"),
    HOSTS("comma-separated hosts, with a port unless it is 7400, or nothing"),
    CLUSTER_ID("32 hexadecimal digits, or nothing"),
    BOOLEAN("true or false"),
    ROLE("voter or observer"),
    ENGINE("rocksdb or memory"),
    TRANSPORT("quic or tcp"),
    CONSISTENCY("linearizable or lease"),
    ORDER("connection or vshard"),
    ADMISSION("refuse or last-known"),
    FRESHNESS("local, lease, linearizable, or a maximum age such as 10s"),
    PORT("a port from 0 to 65535, or auto"),
    URL("a URL such as http://127.0.0.1:4318, without user and password, or nothing"),
    RATIO("a number from 0 to 1"),
    NAME("a name without spaces, or nothing"),
    FILE("a path, relative to the node's directory or absolute, or nothing");

    private static final Pattern HOST_PORT =
            Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[^:\\s\\[\\]]+):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    private final String allowed;

    SettingType(String allowed) {
        this.allowed = allowed;
    }

    /// A description of the allowed values, for error messages.
    String allowed() {
        return allowed;
    }

    /// Whether the text is a value of this type.
    public boolean accepts(String text) {
        return switch (this) {
            case DURATION -> isDuration(text);
            case INTERVAL -> text.equals("off") || isDuration(text);
            case SIZE -> AmountText.bytes(text) > 0;
            case AUTOMATIC_SIZE -> text.equals("auto") || SIZE.accepts(text);
            case COUNT -> isCount(text);
            case AUTOMATIC_COUNT -> text.equals("auto") || isCount(text);
            case ADDRESS -> text.isEmpty() || isAddress(text);
            case ADDRESSES ->
                    text.isEmpty()
                            || Arrays.stream(text.split(",", -1))
                                    .allMatch(SettingType::isListedAddress);
            case HOSTS -> hosts(text).stream().allMatch(SettingType::isAddress);
            case CLUSTER_ID -> text.matches("([0-9a-f]{32})?");
            case BOOLEAN -> text.equals("true") || text.equals("false");
            case ROLE -> text.equals("voter") || text.equals("observer");
            case ENGINE -> text.equals("rocksdb") || text.equals("memory");
            case TRANSPORT -> text.equals("quic") || text.equals("tcp");
            case ORDER -> text.equals("connection") || text.equals("vshard");
            case ADMISSION -> text.equals("refuse") || text.equals("last-known");
            case CONSISTENCY -> text.equals("linearizable") || text.equals("lease");
            case FRESHNESS -> text.equals("local") || CONSISTENCY.accepts(text) || isDuration(text);
            case PORT ->
                    text.equals("auto")
                            || (text.matches("\\d{1,5}") && Integer.parseInt(text) <= PORT_MAX);
            case FILE -> isPath(text);
            case NAME -> text.chars().allMatch(letter -> letter > ' ');
            case URL -> text.isEmpty() || isUrl(text);
            case RATIO -> text.matches("0|1|[01]?\\.\\d{1,15}") && Double.parseDouble(text) <= 1;
        };
    }

    /// The text in normal form: without surrounding whitespace, keywords in lower case.
    String normalized(String text) {
        String value = text.strip();
        return switch (this) {
            case CLUSTER_ID,
                    BOOLEAN,
                    ROLE,
                    INTERVAL,
                    ENGINE,
                    TRANSPORT,
                    ORDER,
                    ADMISSION,
                    CONSISTENCY,
                    FRESHNESS ->
                    value.toLowerCase(Locale.ROOT);
            case AUTOMATIC_SIZE, AUTOMATIC_COUNT -> value.equalsIgnoreCase("auto") ? "auto" : value;
            case DURATION, SIZE, COUNT, ADDRESS, ADDRESSES, HOSTS, PORT, FILE, URL, RATIO, NAME ->
                    value;
        };
    }

    private static boolean isUrl(String text) {
        try {
            URI url = new URI(text);
            return url.getHost() != null
                    && url.getRawUserInfo() == null
                    && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()));
        } catch (URISyntaxException invalid) {
            return false;
        }
    }

    private static boolean isPath(String text) {
        try {
            return !Path.of(text).toString().contains("\n");
        } catch (InvalidPathException invalid) {
            return false;
        }
    }

    /// The addresses in a list of [#HOSTS], each with its port.
    static List<String> hosts(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(String::strip)
                        .map(host ->
                                host.endsWith("]") || !host.contains(":")
                                        ? host + ":" + FormationSettings.PORT
                                        : host)
                        .toList();
    }

    public static Duration duration(String text) {
        return Duration.ofMillis(AmountText.millis(text));
    }

    static ReadLevel freshness(String text) {
        return switch (text) {
            case "local" -> ReadLevel.LOCAL;
            case "lease" -> ReadLevel.LEASE;
            case "linearizable" -> ReadLevel.LINEARIZABLE;
            default ->
                    new ReadLevel.Bounded(
                            TimeUnit.MILLISECONDS.toMicros(duration(text).toMillis()));
        };
    }

    public static long bytes(String text) {
        return AmountText.bytes(text);
    }

    private static boolean isDuration(String text) {
        return AmountText.millis(text) > 0;
    }

    private static boolean isCount(String text) {
        long amount = text.matches("\\d{1,15}") ? Long.parseLong(text) : -1;
        return amount > 0 && amount <= Integer.MAX_VALUE;
    }

    private static boolean isListedAddress(String text) {
        return isAddress(text.strip());
    }

    private static boolean isAddress(String text) {
        Matcher parts = HOST_PORT.matcher(text);
        return parts.matches() && Integer.parseInt(parts.group(2)) <= PORT_MAX;
    }
}
