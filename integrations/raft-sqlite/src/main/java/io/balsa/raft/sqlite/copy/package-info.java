/** Copies the database for snapshots and comparisons, and sets corrupt files aside. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite.copy;
