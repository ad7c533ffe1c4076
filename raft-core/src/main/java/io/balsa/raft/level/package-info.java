/** The table of library levels, which the core and the adapters share. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.level;
