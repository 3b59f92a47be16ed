/// Taking, storing and fetching snapshots and saved states.
///
/// Unlike with Raft's InstallSnapshot, the follower pulls the data.
@NullMarked
package dev.quorate.internal.node.snapshot;

import org.jspecify.annotations.NullMarked;
