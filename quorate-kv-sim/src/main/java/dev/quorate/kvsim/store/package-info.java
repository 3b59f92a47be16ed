/// The Redis store on its cluster port: clients, oracle, backups and recovery.
@NullMarked
package dev.quorate.kvsim.store;

import org.jspecify.annotations.NullMarked;
