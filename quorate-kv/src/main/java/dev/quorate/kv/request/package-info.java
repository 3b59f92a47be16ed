/// Translates requests into typed writes and queries. Uses `command`.
@NullMarked
package dev.quorate.kv.request;

import org.jspecify.annotations.NullMarked;
