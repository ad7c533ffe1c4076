/** Decides whether an entry that has thrown fails, or its success on another node stands (ADR 297). */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.verdict;
