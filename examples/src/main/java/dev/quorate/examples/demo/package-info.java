/// `quorate demo`: one query of each family on three processes, also during a split and after a
/// crash. Start with `DemoQuestions` for the queries, and with `Demo` for the sequence.
@NullMarked
package dev.quorate.examples.demo;

import org.jspecify.annotations.NullMarked;
