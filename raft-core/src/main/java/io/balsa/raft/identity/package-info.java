/** The rules for lost disks. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.identity;
