/** JSON codecs for typed commands, queries, results and state. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.jackson;
