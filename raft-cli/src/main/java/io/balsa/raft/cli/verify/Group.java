package io.balsa.raft.cli.verify;

import java.net.URI;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A Raft group to compare.
 *
 * @param commitIndex the highest that a replica reported
 * @param servers the client addresses of the members that reported
 */
record Group(int id, long commitIndex, SortedSet<Long> members, SortedMap<Long, URI> servers) {}
