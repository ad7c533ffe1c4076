/** The parts of tables that other modules share: the tree that holds rows, and the testkit's access to them. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.table;
