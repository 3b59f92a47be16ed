/// Entities, services and locks for programs that are not nodes. Start at
/// [dev.quorate.client.QuorateClient].
@NullMarked
package dev.quorate.client;

import org.jspecify.annotations.NullMarked;
