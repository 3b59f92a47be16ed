/// The admin interface and the metrics of a node. Start with [dev.quorate.admin.NodeAdmin].
@NullMarked
package dev.quorate.admin;

import org.jspecify.annotations.NullMarked;
