/// Certificate handling of a node: renews its own certificate, issues certificates for others,
/// follows a change of authority, and removes expired join tokens.
///
/// Start with [dev.quorate.node.identity.ClusterSecurity], which combines the parts and has the
/// operations for operators.
@Internal
@NullMarked
package dev.quorate.node.identity;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
