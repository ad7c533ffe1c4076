/** Reads, from their admission until they run on the apply thread or on a view. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.read;
