/** The runtime's calls into the application. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.machine;
