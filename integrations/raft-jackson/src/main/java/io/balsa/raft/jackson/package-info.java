/**
 * JSON for typed commands, queries, results and state: see {@link io.balsa.raft.jackson.JacksonCodec}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.jackson;
