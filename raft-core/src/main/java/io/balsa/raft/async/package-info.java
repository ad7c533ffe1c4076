/** The process-wide threads and timers behind the API's default methods, and what its futures and sessions learn from a node. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.async;
