/** Log writes with group commit, storage reads and scrubbing. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.log;
