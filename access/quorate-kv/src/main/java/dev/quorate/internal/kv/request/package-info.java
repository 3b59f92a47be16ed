/// Translates requests into typed writes and queries. Uses `command`.
@NullMarked
package dev.quorate.internal.kv.request;

import org.jspecify.annotations.NullMarked;
