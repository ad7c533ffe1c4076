/** Wraps the driver, so that a guard sees each statement and each error. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite.jdbc;
