/** The runtime's calls into the application, and the scope of a change of its state. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.runtime.machine;
