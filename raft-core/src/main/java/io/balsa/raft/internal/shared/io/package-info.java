/** Peers' addresses, the permissions and the removal of files, and what a host asks of its shared storage. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.io;
