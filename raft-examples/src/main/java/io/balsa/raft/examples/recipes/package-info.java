/** Distributed locks, service leader election and shared settings; see {@code docs/recipes.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.recipes;
