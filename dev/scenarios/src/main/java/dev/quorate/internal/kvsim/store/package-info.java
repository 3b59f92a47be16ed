/// The Redis store on its cluster port: clients, oracle, backups and recovery.
@NullMarked
package dev.quorate.internal.kvsim.store;

import org.jspecify.annotations.NullMarked;
