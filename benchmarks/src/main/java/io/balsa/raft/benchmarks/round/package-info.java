/** The cost of a consensus round in the whole runtime, measured on one thread so that small gains show. */
@NullMarked
package io.balsa.raft.benchmarks.round;

import org.jspecify.annotations.NullMarked;
