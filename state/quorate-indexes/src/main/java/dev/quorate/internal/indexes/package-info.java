/// The tables of entities in a replica: scans, marks and indexes (ADR 103). No part of the API.
@NullMarked
package dev.quorate.internal.indexes;

import org.jspecify.annotations.NullMarked;
