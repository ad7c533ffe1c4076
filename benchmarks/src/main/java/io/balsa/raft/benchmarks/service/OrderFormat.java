package io.balsa.raft.benchmarks.service;

import io.balsa.raft.typed.Protocol;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/**
 * The order service's requests in one encoding.
 *
 * @param put the command that replaces the order with this id
 * @param fill the command that creates the orders from the first id up to, but not including, the second
 * @param get the query for the order with this id
 */
record OrderFormat<C, Q>(
        Protocol<C, ?, Q, ?> protocol, LongFunction<C> put, BiFunction<Long, Long, C> fill, LongFunction<Q> get) {}
