/** The parts of tables that other modules share: the tree that holds rows, the watched ranges, and the testkit's access. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.table;
