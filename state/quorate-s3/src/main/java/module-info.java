import org.jspecify.annotations.NullMarked;

/// Backups in buckets. It has no API.
@NullMarked
module dev.quorate.s3 {
    requires transitive dev.quorate.backup;
    requires software.amazon.awssdk.awscore;
    requires software.amazon.awssdk.core;
    requires software.amazon.awssdk.http;
    requires software.amazon.awssdk.http.urlconnection;
    requires software.amazon.awssdk.profiles;
    requires software.amazon.awssdk.regions;
    requires software.amazon.awssdk.retries;
    requires software.amazon.awssdk.retries.api;
    requires software.amazon.awssdk.services.s3;
    requires software.amazon.awssdk.utils;

    provides dev.quorate.internal.backups.objects.BucketProvider with
            dev.quorate.internal.s3.S3Buckets;
}
