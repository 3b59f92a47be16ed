/// Basic values used by all layers: ids, log positions, bytes, key slots.
///
/// Start with [dev.quorate.types.GroupId] and [dev.quorate.types.LogPosition]. Depends on no other
/// package.
@NullMarked
package dev.quorate.types;

import org.jspecify.annotations.NullMarked;
