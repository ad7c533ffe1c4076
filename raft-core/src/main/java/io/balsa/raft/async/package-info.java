/** The process-wide threads and timers behind the API's default methods. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.async;
