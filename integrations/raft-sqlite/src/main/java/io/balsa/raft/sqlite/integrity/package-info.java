/** Detects corruption in the database, its schema and its write-ahead log. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite.integrity;
