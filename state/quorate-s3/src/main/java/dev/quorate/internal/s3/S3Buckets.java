package dev.quorate.internal.s3;

import dev.quorate.internal.backups.objects.BucketProvider;
import dev.quorate.internal.backups.objects.ObjectStore;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// Opens buckets with the endpoint, region and credentials of the SDK's usual system properties,
/// variables and files.
public final class S3Buckets implements BucketProvider {
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration SILENCE = Duration.ofSeconds(20);

    /// For a download that trickles; uploads have deadlines by their size.
    private static final Duration ATTEMPT = Duration.ofMinutes(5);

    /// Callers that can wait longer retry on their own.
    private static final int ATTEMPTS = 3;

    /// By endpoint. A client has only daemon threads, and refreshes its credentials itself.
    private static final Map<String, S3Client> CLIENTS = new ConcurrentHashMap<>();

    /// Used by the service loader.
    public S3Buckets() {}

    @Override
    public ObjectStore open(String bucket, String prefix) throws IOException {
        try {
            return new S3Store(
                    CLIENTS.computeIfAbsent(endpoint(), S3Buckets::client),
                    bucket,
                    prefix.isEmpty() ? "" : prefix + "/");
        } catch (SdkException | IllegalArgumentException | IllegalStateException invalid) {
            throw new IOException(
                    "the settings for S3 cannot be used (%s): check AWS_REGION, AWS_ENDPOINT_URL and the files in ~/.aws"
                            .formatted(invalid.getClass().getSimpleName()));
        }
    }

    /// The configured endpoint; empty for Amazon's.
    private static String endpoint() {
        return Stream.of(
                        System.getProperty("aws.endpointUrlS3"),
                        System.getProperty("aws.endpointUrl"),
                        System.getenv("AWS_ENDPOINT_URL_S3"),
                        System.getenv("AWS_ENDPOINT_URL"))
                .filter(one -> one != null && !one.isBlank())
                .findFirst()
                .or(() ->
                        ProfileFile.defaultProfileFile()
                                .profile(
                                        ProfileFileSystemSetting.AWS_PROFILE
                                                .getStringValueOrThrow())
                                .flatMap(profile -> profile.property("endpoint_url")))
                .orElse("")
                .strip();
    }

    private static S3Client client(String endpoint) {
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(CONNECT)
                                        .socketTimeout(SILENCE))
                        // with jittered backoff, which is longer after throttling
                        .overrideConfiguration(calls ->
                                calls.apiCallAttemptTimeout(ATTEMPT)
                                        .retryStrategy(
                                                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                        .maxAttempts(ATTEMPTS)
                                                        .circuitBreakerEnabled(false)
                                                        .build()))
                        // many servers lack the newer checksums; all check Content-MD5
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .region(region());
        if (endpoint.isEmpty()) {
            return builder.crossRegionAccessEnabled(true).build();
        }
        return builder.endpointOverride(URI.create(endpoint))
                .forcePathStyle(true)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .build();
    }

    /// Servers other than Amazon's accept the default, and Amazon redirects to the bucket's region.
    private static Region region() {
        try {
            return DefaultAwsRegionProviderChain.builder().build().getRegion();
        } catch (SdkException _) {
            return Region.US_EAST_1;
        }
    }
}
