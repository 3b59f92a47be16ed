/// Paced transfers of snapshots, on connections of their own.
@NullMarked
package dev.quorate.transport.bulk;

import org.jspecify.annotations.NullMarked;
