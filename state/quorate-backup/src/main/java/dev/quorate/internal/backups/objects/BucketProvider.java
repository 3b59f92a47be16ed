package dev.quorate.internal.backups.objects;

import java.io.IOException;

/// Opens locations such as `s3://bucket/prefix`. A module provides it as a service.
public interface BucketProvider {
    /// Opens a folder, without a request.
    ///
    /// @param prefix without a slash at its ends; empty for the whole bucket
    /// @throws IOException if the configuration is invalid
    ObjectStore open(String bucket, String prefix) throws IOException;
}
