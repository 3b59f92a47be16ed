/// The HTTP interface of a node for operators, and its clients.
///
/// Start with [dev.quorate.admin.http.AdminServer]. Does not depend on how a node runs: it serves
/// the [dev.quorate.admin.http.NodeReport] that it gets.
@NullMarked
package dev.quorate.admin.http;

import org.jspecify.annotations.NullMarked;
