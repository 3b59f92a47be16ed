/// Where backups are kept: immutable objects in a directory or a bucket, and their encryption.
///
/// Start with [dev.quorate.internal.backups.objects.ObjectStore].
@NullMarked
package dev.quorate.internal.backups.objects;

import org.jspecify.annotations.NullMarked;
