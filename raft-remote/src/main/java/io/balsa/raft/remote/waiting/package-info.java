/** What a blocking client or a command is waiting for. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.waiting;
