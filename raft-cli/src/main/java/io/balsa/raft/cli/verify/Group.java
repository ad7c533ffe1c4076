package io.balsa.raft.cli.verify;

import java.net.URI;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A Raft group to compare.
 *
 * @param commitIndex the highest that a replica reported
 * @param servers the client addresses of the members that reported
 * @param witnesses these have no state, so the other components leave them out
 */
record Group(int id, long commitIndex, SortedSet<Long> members, SortedMap<Long, URI> servers, List<Long> witnesses) {}
