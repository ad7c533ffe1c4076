/** Finds the SQL that replicas could evaluate differently, in a statement's text or in its compiled program. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite.rules;
