/** Deprecated names of the live page, which is now in {@code io.balsa.raft.remote.live}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.kvstore.live;
