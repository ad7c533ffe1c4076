package io.balsa.raft.testkit.shrink;

/** Identifies a step by its client and its number, both counted from 1. */
public record StepKey(int client, long number) implements Comparable<StepKey> {

    @Override
    public int compareTo(StepKey other) {
        int byClient = Integer.compare(client, other.client);
        return byClient != 0 ? byClient : Long.compare(number, other.number);
    }
}
