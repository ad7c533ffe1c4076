/** A disk in memory that loses, tears and reorders unsynced writes. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.disk;
