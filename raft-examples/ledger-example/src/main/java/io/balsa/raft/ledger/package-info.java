/** The SQLite ledger of {@code docs/guides/databases.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.ledger;
