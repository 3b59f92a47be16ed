package dev.quorate.internal.s3;

import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/// Objects under a prefix of a bucket. `If-None-Match` makes their creation conditional.
final class S3Store implements ObjectStore {
    /// Larger objects are uploaded in parts of this size, so that a retry repeats only one. S3
    /// takes 10,000 parts, of at least 5 MiB.
    private static final int PART_BYTES = 16 << 20;

    private static final int PAGE_MAX = 1_000;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int PRECONDITION_FAILED = 412;
    private static final Set<Integer> PERMANENT = Set.of(301, 401, FORBIDDEN, NOT_FOUND, 405, 501);
    private static final Duration UPLOAD_MIN = Duration.ofSeconds(20);

    /// For each of the eight uploads of a backup.
    private static final int UPLOAD_BYTES_PER_SECOND = 128 << 10;

    private final S3Client client;
    private final String bucket;

    /// Empty, or ends with a slash.
    private final String prefix;

    S3Store(S3Client client, String bucket, String prefix) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    @Override
    public boolean create(String name, Bytes content) throws IOException {
        try {
            if (content.length() > PART_BYTES) {
                uploadParts(prefix + name, content);
            } else {
                byte[] body = content.toByteArray();
                client.putObject(
                        put ->
                                put.bucket(bucket)
                                        .key(prefix + name)
                                        .ifNoneMatch("*")
                                        .overrideConfiguration(deadlineFor(body))
                                        .contentMD5(Md5Utils.md5AsBase64(body)),
                        RequestBody.fromBytes(body));
            }
            return true;
        } catch (S3Exception refused) {
            if (refused.statusCode() != PRECONDITION_FAILED) {
                throw failure("write", name, refused);
            }
            // the SDK may have repeated a request whose reply was lost
            return has(name, content);
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("write", name, failed);
        }
    }

    private void uploadParts(String key, Bytes content) {
        String id = client.createMultipartUpload(begin -> begin.bucket(bucket).key(key)).uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (ByteBuffer left = content.asBuffer(); left.hasRemaining(); ) {
                byte[] body = new byte[Math.min(PART_BYTES, left.remaining())];
                left.get(body);
                int number = parts.size() + 1;
                String tag =
                        client.uploadPart(
                                        part ->
                                                part.bucket(bucket)
                                                        .key(key)
                                                        .uploadId(id)
                                                        .partNumber(number)
                                                        .overrideConfiguration(deadlineFor(body))
                                                        .contentMD5(Md5Utils.md5AsBase64(body)),
                                        RequestBody.fromBytes(body))
                                .eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            }
            client.completeMultipartUpload(end ->
                    end.bucket(bucket)
                            .key(key)
                            .uploadId(id)
                            .ifNoneMatch("*")
                            .multipartUpload(all -> all.parts(parts)));
        } catch (SdkException | UncheckedIOException failed) {
            try {
                abort(key, id);
            } catch (SdkException | UncheckedIOException kept) {
                failed.addSuppressed(kept); // abortWrites finds it later
            }
            throw failed;
        }
    }

    private void abort(String key, String id) {
        try {
            client.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(id));
        } catch (S3Exception refused) {
            if (refused.statusCode() != NOT_FOUND) {
                throw refused;
            }
        }
    }

    @Override
    public @Nullable Bytes read(String name) throws IOException {
        try {
            return Bytes.wrap(
                    client.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name))
                            .asByteArrayUnsafe());
        } catch (NoSuchKeyException _) {
            return null;
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("read", name, failed);
        }
    }

    @Override
    public List<Listed> list(String after, int countMax) throws IOException {
        List<Listed> found = new ArrayList<>();
        try {
            for (ListObjectsV2Response page :
                    client.listObjectsV2Paginator(list ->
                            list.bucket(bucket)
                                    .prefix(prefix)
                                    .delimiter("/")
                                    .startAfter(after.isEmpty() ? null : prefix + after)
                                    .maxKeys(Math.min(countMax, PAGE_MAX)))) {
                for (S3Object object : page.contents()) {
                    found.add(
                            new Listed(
                                    object.key().substring(prefix.length()),
                                    /* isFolder= */ false,
                                    object.size(),
                                    ChronoUnit.MICROS.between(
                                            Instant.EPOCH, object.lastModified())));
                }
                for (CommonPrefix folder : page.commonPrefixes()) {
                    // some servers list the marker of this folder here
                    if (folder.prefix().length() <= prefix.length()) {
                        continue;
                    }
                    String name =
                            folder.prefix()
                                    .substring(prefix.length(), folder.prefix().length() - 1);
                    found.add(new Listed(name, /* isFolder= */ true, 0, 0));
                }
                // consoles create an object with the name of a folder
                found.removeIf(one -> one.name().compareTo(after) <= 0);
                if (found.size() >= countMax) {
                    break;
                }
            }
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("list", "", failed);
        }
        return found.stream().sorted(Comparator.comparing(Listed::name)).limit(countMax).toList();
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
        } catch (NoSuchKeyException _) {
            // only some servers report that
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("delete", name, failed);
        }
    }

    @Override
    public ObjectStore folder(String name) {
        return new S3Store(client, bucket, prefix + name + "/");
    }

    @Override
    public ObjectStore parent() {
        return new S3Store(client, bucket, prefix.replaceFirst("[^/]+/$", ""));
    }

    /// Also aborts the uploads in the folders below this one.
    @Override
    public void abortWrites(long beforeMicros, Predicate<String> isOwn) throws IOException {
        Instant before = Instant.EPOCH.plus(beforeMicros, ChronoUnit.MICROS);
        try {
            for (MultipartUpload upload :
                    client.listMultipartUploadsPaginator(list -> list.bucket(bucket).prefix(prefix))
                            .uploads()) {
                // some servers give no time; an aborted upload fails, and is repeated
                if (upload.key().startsWith(prefix)
                        && isOwn.test(upload.key().substring(prefix.length()))
                        && (upload.initiated() == null || upload.initiated().isBefore(before))) {
                    abort(upload.key(), upload.uploadId());
                }
            }
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("clean up uploads in", "", failed);
        }
    }

    /// Has neither the server's text nor the cause, because these may repeat a key id or a token.
    private IOException failure(String verb, String name, RuntimeException failed) {
        String sentence =
                "cannot %s %s: %s"
                        .formatted(verb, name.isEmpty() ? this : locate(name), cause(failed));
        return isPermanent(failed) ? new Refused(sentence) : new IOException(sentence);
    }

    /// Amazon answers a slow upload, and credentials that are about to be renewed, with 400.
    private static boolean isPermanent(RuntimeException failed) {
        return failed instanceof S3Exception reply
                && !reply.isThrottlingException()
                && PERMANENT.contains(reply.statusCode());
    }

    /// The deadline of one attempt at an upload. The socket's timeout covers only reads.
    private static Consumer<AwsRequestOverrideConfiguration.Builder> deadlineFor(byte[] body) {
        return request ->
                request.apiCallAttemptTimeout(
                        UPLOAD_MIN.plusSeconds(body.length / UPLOAD_BYTES_PER_SECOND));
    }

    private static String cause(RuntimeException failed) {
        if (failed instanceof S3Exception reply) {
            String code =
                    reply.awsErrorDetails() == null ? null : reply.awsErrorDetails().errorCode();
            return "the server replies %d %s%s"
                    .formatted(
                            reply.statusCode(),
                            Objects.requireNonNullElse(code, ""),
                            remedy(reply));
        }
        for (Throwable at = failed; at != null; at = at.getCause()) {
            if (at instanceof ApiCallAttemptTimeoutException) {
                return "the server has not completed the request in time: check the network";
            }
            if (at instanceof IOException network) {
                return "the server does not reply (%s): check the network, and AWS_ENDPOINT_URL"
                        .formatted(network);
            }
        }
        return String.valueOf(failed.getMessage()).contains("credentials")
                ? "there are no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for"
                        + " the process, or write ~/.aws/credentials"
                : "the S3 client has failed with " + failed.getClass().getSimpleName();
    }

    private static String remedy(S3Exception reply) {
        if (reply.isThrottlingException()) {
            return ": it throttles requests, so retry later";
        }
        return switch (reply.statusCode()) {
            case FORBIDDEN -> ": check the credentials, their rights, and the clock";
            case NOT_FOUND -> ": create the bucket, or check its name";
            default -> "";
        };
    }

    @Override
    public String toString() {
        return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
    }
}
