/// The cluster's addresses and slots in the terms of Redis Cluster.
@NullMarked
package dev.quorate.internal.listener.topology;

import org.jspecify.annotations.NullMarked;
