/**
 * Collections for a few elements, such as a replica's peers. A replica has dozens of them and a host has thousands of replicas, so the
 * JDK's trees and tables would take much of its heap. Internal.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.compact;
