/** The SQLite ledger of {@code docs/tutorial.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.ledger;
