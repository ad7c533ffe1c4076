/** The README's example: the smallest program that embeds Balsa. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.embedding;
