package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.types.UserText;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The file `backup.properties`, which is written last and makes a backup complete. It has no data,
/// and is never encrypted.
///
/// @param id random; names the backup
/// @param stampMicros log time of its last write
/// @param changes the position in the archive after which its later changes are; empty for none
/// @param checksums SHA-256 of the list of files; empty if that is encrypted
/// @param keyId see [Keyring#id]
/// @param hasChecksum false for backups of the first release that had any
/// @param markMicros a segment up to this time lists the backup (rule A9); 0 if none does
/// @param groupMicros log time of each group's last write; empty before cluster version 6
public record BackupDescription(
        int format,
        String id,
        String cluster,
        long keys,
        long stampMicros,
        String changes,
        String checksums,
        String keyId,
        boolean hasChecksum,
        long markMicros,
        SortedMap<GroupId, Long> groupMicros) {
    public static final String FILE = "backup.properties";

    private static final String CHECKSUM = "description-checksum";
    private static final int FIRST_FORMAT = 2;

    /// The format of new backups, whose rows may be compressed.
    static final int FORMAT = 6;

    /// The log time of the last write, to the second.
    public Instant time() {
        return Instant.ofEpochSecond(stampMicros / 1_000_000);
    }

    /// The log time after which [ArchiveSegment]s have its later changes; empty if they have not.
    public OptionalLong position() {
        return changes.matches("\\d{1,18}")
                ? OptionalLong.of(Long.parseLong(changes))
                : OptionalLong.empty();
    }

    /// The number by which a segment lists it.
    long mark() {
        return id.matches("\\p{XDigit}{16}") ? HexFormat.fromHexDigitsToLong(id) : 0;
    }

    private String groupTimes() {
        return groupMicros.entrySet().stream()
                .map(one -> one.getKey().value() + ":" + one.getValue())
                .collect(Collectors.joining(","));
    }

    private static SortedMap<GroupId, Long> groupMicros(String text) {
        SortedMap<GroupId, Long> times = new TreeMap<>();
        // the checksum shows anything else
        Pattern.compile("(\\d{1,18}):(\\d{1,18})")
                .matcher(text)
                .results()
                .forEach(one ->
                        times.put(
                                new GroupId(Long.parseLong(one.group(1))),
                                Long.parseLong(one.group(2))));
        return times;
    }

    /// Checksum of the values, so that it does not depend on line ends or comments.
    String checksum() {
        String values =
                String.join(
                        "\n",
                        id,
                        cluster,
                        Long.toString(keys),
                        Long.toString(stampMicros),
                        checksums,
                        changes);
        return StoredBackup.sumOf(
                Bytes.utf8(
                        values
                                + "\n"
                                + (keyId.isEmpty() ? "" : keyId + "\n")
                                + (format < FORMAT
                                        ? ""
                                        : markMicros + "\n" + groupTimes() + "\n")));
    }

    Bytes encode() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("format", format);
        values.put("id", id);
        values.put("cluster", cluster);
        values.put("keys", keys);
        values.put("log-time-micros", stampMicros);
        values.put("checksums", checksums);
        values.put("changes", changes);
        values.put("changes-mark-micros", markMicros == 0 ? "" : Long.toString(markMicros));
        values.put("group-log-times", groupTimes());
        values.put("encryption-key", keyId);
        values.put(CHECKSUM, checksum());
        StringBuilder text = new StringBuilder("#Quorate backup\n");
        values.values().removeIf(""::equals);
        values.forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
        return Bytes.utf8(text.toString());
    }

    /// @param file its location, for messages
    /// @throws BackupFailed if it is damaged, or of a later release
    static BackupDescription decode(Bytes content, String file) throws IOException {
        Properties values = new Properties();
        try {
            values.load(new StringReader(UserText.decode(content.toByteArray())));
        } catch (IllegalArgumentException notText) {
            throw new BackupFailed(
                    file
                            + " is damaged, or not UTF-8 text: save it as UTF-8, or use another"
                            + " backup",
                    notText);
        }
        String format = values.getProperty("format", "");
        if (!format.matches("[%d-%d]".formatted(FIRST_FORMAT, FORMAT))) {
            throw new BackupFailed(
                    "%s has format %s; this build reads formats %s to %s"
                            .formatted(file, values.getProperty("format"), FIRST_FORMAT, FORMAT));
        }
        BackupDescription found =
                new BackupDescription(
                        Integer.parseInt(format),
                        values.getProperty("id", ""),
                        values.getProperty("cluster", ""),
                        number(file, values, "keys"),
                        number(file, values, "log-time-micros"),
                        values.getProperty("changes", ""),
                        values.getProperty("checksums", ""),
                        values.getProperty("encryption-key", ""),
                        values.containsKey(CHECKSUM),
                        values.containsKey("changes-mark-micros")
                                ? number(file, values, "changes-mark-micros")
                                : 0,
                        groupMicros(values.getProperty("group-log-times", "")));
        if (found.hasChecksum && !found.checksum().equals(values.getProperty(CHECKSUM))) {
            throw StoredBackup.damaged(file);
        }
        return found;
    }

    private static long number(String file, Properties values, String name) {
        try {
            return Long.parseLong(values.getProperty(name, ""));
        } catch (NumberFormatException damaged) {
            throw new BackupFailed(
                    "%s is damaged: \"%s\" is not a number; use another backup"
                            .formatted(file, name),
                    damaged);
        }
    }
}
