package io.balsa.raft.testkit.plan;

/**
 * A client's next request.
 *
 * @param pauseNanos the delay before it is sent
 * @param server the target server, counted from 1
 * @param seed the seed that determines the request's contents
 */
public record ClientStep(long pauseNanos, int server, long seed) {}
