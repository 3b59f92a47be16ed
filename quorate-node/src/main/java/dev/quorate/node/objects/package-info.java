/// Where backups are kept: immutable objects in a directory or a bucket, and their encryption.
///
/// Start with [dev.quorate.node.objects.ObjectStore].
@NullMarked
package dev.quorate.node.objects;

import org.jspecify.annotations.NullMarked;
