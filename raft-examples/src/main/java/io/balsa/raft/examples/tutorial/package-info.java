/** The programs of {@code docs/start/tutorial.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.tutorial;
