/**
 * Advanced: parsers for settings given as text. Use {@link io.balsa.raft.text.Endpoint},
 * {@link io.balsa.raft.text.Lists}, {@link io.balsa.raft.text.Durations}, {@link io.balsa.raft.text.Sizes} and
 * {@link io.balsa.raft.text.Numbers} to accept the same spellings as Balsa's tools, and {@link io.balsa.raft.text.DataPath}
 * to refuse the same data directories.
 *
 * <p>Each parser ignores surrounding whitespace, is independent of the locale, and rejects bad input with an
 * {@link java.lang.IllegalArgumentException} that quotes it. Later versions may accept more spellings, so a state
 * machine must not use these parsers to decode commands.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.text;
