/** The loads on {@code raft-coordination}, which run inside the processes under test. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.coordination;
