/** The SQLite ledger of {@code docs/databases.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.ledger;
