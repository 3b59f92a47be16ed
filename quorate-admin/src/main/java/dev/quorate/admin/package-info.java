/// The admin interface and the metrics of a node. Start with [dev.quorate.admin.NodeAdmin].
@Internal
@NullMarked
package dev.quorate.admin;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
