/// Backups in buckets of Amazon S3 and of compatible servers. The module has no API: a node finds
/// it on its class path.
@NullMarked
package dev.quorate.internal.s3;

import org.jspecify.annotations.NullMarked;
