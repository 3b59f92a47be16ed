/// The HTTP interface of a node for operators, and its clients.
///
/// Start with [dev.quorate.internal.admin.http.AdminServer]. Does not depend on how a node runs: it
/// serves the [dev.quorate.internal.admin.http.NodeReport] that it gets.
@NullMarked
package dev.quorate.internal.admin.http;

import org.jspecify.annotations.NullMarked;
