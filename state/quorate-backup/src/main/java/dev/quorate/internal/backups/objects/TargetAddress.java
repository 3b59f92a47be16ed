package dev.quorate.internal.backups.objects;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.metadata.BackupPlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where backups are, and how they are encrypted. It holds no secret, so it may be logged and
/// replicated.
///
/// @param location a directory, or `s3://bucket/prefix`
/// @param keyFile path of the keys on the machine that uses them; empty for no encryption
public record TargetAddress(String location, String keyFile) {
    private static final Pattern URL = Pattern.compile("(?s)([a-zA-Z][a-zA-Z0-9+]+)://(.*)");
    private static final Pattern BUCKET = Pattern.compile("([a-z0-9][a-z0-9._-]{1,254})(/[^?#]*)?");
    private static final String S3 = "s3://";

    /// A directory without encryption.
    public static TargetAddress of(Path directory) {
        return new TargetAddress(directory.toString(), "");
    }

    /// Reads what a user has written. Relative paths stay as they are.
    ///
    /// @throws IllegalArgumentException if it is neither a directory nor a bucket
    public static TargetAddress parse(String location, @Nullable String keyFile) {
        String keys = Objects.requireNonNullElse(keyFile, "");
        Matcher url = URL.matcher(location.strip());
        if (!url.matches()) {
            return new TargetAddress(Path.of(location).toString(), keys);
        }
        // the messages do not repeat the text, which may contain a password
        if (!url.group(1).equalsIgnoreCase("s3")) {
            throw new IllegalArgumentException(
                    "Backups are in a directory or in s3://BUCKET/PREFIX. For a server other than"
                            + " Amazon's, set AWS_ENDPOINT_URL.");
        }
        String rest = url.group(2).replaceAll("/+", "/").replaceAll("/$", "");
        if (!BUCKET.matcher(rest).matches() || rest.matches(".*/\\.\\.?(/.*)?")) {
            throw new IllegalArgumentException(
                    "A bucket is written as s3://BUCKET/PREFIX, with its name in lower case. It"
                            + " takes no credentials or options: these come from AWS_ACCESS_KEY_ID,"
                            + " AWS_ENDPOINT_URL and the other usual variables and files.");
        }
        return new TargetAddress(S3 + rest, keys);
    }

    public boolean isBucket() {
        return location.startsWith(S3);
    }

    /// Whether it is a directory without encryption, which all cluster versions support.
    public boolean isPlainDirectory() {
        return !isBucket() && keyFile.isEmpty();
    }

    /// This address with paths that do not depend on the working directory.
    public TargetAddress absolute() {
        return new TargetAddress(
                isBucket() ? location : absolute(location),
                keyFile.isEmpty() ? "" : absolute(keyFile));
    }

    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().normalize().toString();
    }

    /// Opens the location, without reading it.
    ///
    /// @throws BackupFailed if this program has no client for buckets
    public ObjectStore open() throws IOException {
        if (!isBucket()) {
            return new DirectoryStore(Path.of(location));
        }
        String[] parts = location.substring(S3.length()).split("/", 2);
        return ServiceLoader.load(BucketProvider.class, BucketProvider.class.getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new BackupFailed(
                                location
                                        + " needs the module quorate-s3: add it to the"
                                        + " application"))
                .open(parts[0], parts.length == 1 ? "" : parts[1]);
    }

    /// Reads the keys as they are now.
    ///
    /// @throws BackupFailed if the file is invalid
    public Keyring keys() throws IOException {
        return keyFile.isEmpty() ? Keyring.NONE : Keyring.read(Path.of(keyFile));
    }

    @Override
    public String toString() {
        return location;
    }

    /// This address as arguments of `quorate backup`, quoted for a shell.
    public String arguments() {
        return new BackupPlans.Target(location, keyFile).arguments();
    }

    /// The address in a setting.
    public static TargetAddress of(BackupPlans.Target stored) {
        return new TargetAddress(stored.location(), stored.keyFile());
    }
}
