package io.balsa.raft.jackson;

/**
 * Lower bounds on the heap that one decoded value takes.
 *
 * @param builtBytes if its constructors keep what Jackson gives them
 * @param keptBytes if they instead make each collection compact, and share all equal strings
 * @param peakBytes the most that is in use while such a value is decoded, since a constructor first gets its arguments as built
 */
record DecodedSize(long builtBytes, long keptBytes, long peakBytes) {}
