/// Certificate handling of a node: renews its own certificate, issues certificates for others,
/// follows a change of authority, and removes expired join tokens.
///
/// Start with [dev.quorate.internal.node.identity.ClusterSecurity], which combines the parts and
/// has the operations for operators.
@NullMarked
package dev.quorate.internal.node.identity;

import org.jspecify.annotations.NullMarked;
