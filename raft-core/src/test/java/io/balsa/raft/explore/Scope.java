package io.balsa.raft.explore;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.Setup;
import io.balsa.raft.internal.core.TestDisk;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The bounds of an exploration: the number of servers, and how often each kind of event may occur. Within these bounds,
 * events occur in any order: a message arrives at any time or never (so any number of them may be lost), and a disk
 * syncs a prefix of its pending writes at any time or never.
 */
final class Scope {

    /** The kinds of event whose number is limited on every path. */
    enum Budget {
        /** Timeouts of servers other than leaders. */
        ELECTIONS(0),
        /** Proposals, each of a distinct command. */
        PROPOSALS(1),
        /** Crashes: a server loses its unsynced writes and restarts. */
        CRASHES(2),
        /** Duplications: a message is delivered and also stays in flight. */
        DUPLICATES(3),
        /** Timeouts of leaders. */
        LEADER_TIMEOUTS(4);

        private final int position;

        Budget(int position) {
            this.position = position;
        }

        /** The position of this budget, from 0. */
        int position() {
            return position;
        }
    }

    private final String name;
    private final int servers;
    private final int[] bounds = new int[Budget.values().length];
    private final List<TestDisk> disks = new ArrayList<>();
    private final Membership membership;
    private CoreSettings settings;
    private long maxTerm = 1;
    private int inputsPerReady = 1;
    private boolean heartbeats;
    private boolean preVote;
    private RuntimeBehaviour behaviour = RuntimeBehaviour.SOUND;
    private boolean checksAcknowledgements = true;

    private Scope(String name, int servers) {
        this.name = name;
        this.servers = servers;
        membership = Membership.ofVoters(LongStream.rangeClosed(1, servers)
                .mapToObj(id -> Member.of(id, "n" + id))
                .toList());
        settings = setup().withoutPreVote().withoutCheckQuorum().settings();
    }

    /** Servers 1 to {@code servers}, all voters, with empty disks and all budgets at zero. */
    static Scope of(String name, int servers) {
        return new Scope(name, servers);
    }

    /** Sets the limit of a budget. */
    Scope atMost(int times, Budget budget) {
        bounds[budget.position()] = times;
        return this;
    }

    /** Sets the highest term in which an election may start. */
    Scope maxTerm(long highest) {
        maxTerm = highest;
        return this;
    }

    /** Lets up to this many inputs share a Ready; by default each input has its own. */
    Scope inputsPerReady(int inputs) {
        inputsPerReady = inputs;
        return this;
    }

    /** Delivers heartbeats like other messages; by default all of them are lost. */
    Scope withHeartbeats() {
        heartbeats = true;
        return this;
    }

    /** Enables PreVote and CheckQuorum, and lets a follower's contact with its leader expire. */
    Scope preVote() {
        preVote = true;
        settings = setup().settings();
        return this;
    }

    /** The next server starts with this term, and with entries of these terms. */
    Scope startingWith(long currentTerm, long... entryTerms) {
        TestDisk disk = new TestDisk(LogPosition.ZERO);
        disk.write(new HardState(currentTerm, Optional.empty()));
        for (int i = 0; i < entryTerms.length; i++) {
            disk.write(Setup.run(i + 1, entryTerms[i], "old" + entryTerms[i]));
        }
        disks.add(disk);
        return this;
    }

    /** Sets how the simulated runtime handles a Ready. */
    Scope with(RuntimeBehaviour runtimeBehaviour) {
        behaviour = runtimeBehaviour;
        return this;
    }

    /** Stops checking acknowledgements against the disk, so that the exploration finds what a false one leads to. */
    Scope withoutAcknowledgementCheck() {
        checksAcknowledgements = false;
        return this;
    }

    int servers() {
        return servers;
    }

    int bound(Budget budget) {
        return bounds[budget.position()];
    }

    long maxTerm() {
        return maxTerm;
    }

    int inputsPerReady() {
        return inputsPerReady;
    }

    boolean hasHeartbeats() {
        return heartbeats;
    }

    boolean usesPreVote() {
        return preVote;
    }

    RuntimeBehaviour behaviour() {
        return behaviour;
    }

    /** Whether a message that acknowledges more than the disk holds is a violation by itself. */
    boolean checksAcknowledgements() {
        return checksAcknowledgements;
    }

    /** Whether all servers start in the same state, and so differ only in their ids. */
    boolean isSymmetric() {
        return disks.isEmpty();
    }

    /** The contents of a server's disk at its first start. */
    TestDisk disk(int server) {
        return disks.isEmpty()
                ? new TestDisk(LogPosition.ZERO)
                : disks.get(server).copy();
    }

    Membership membership() {
        return membership;
    }

    CoreSettings settings() {
        return settings;
    }

    /** Allows one run of entries per message, so that messages are many and small. */
    private Setup setup() {
        return Setup.of(membership).maxBatchBytes(1);
    }

    @Override
    public String toString() {
        StringBuilder text =
                new StringBuilder(name).append(": ").append(servers).append(" servers, ");
        text.append(maxTerm).append(" terms");
        for (Budget budget : Budget.values()) {
            if (bound(budget) > 0) {
                text.append(", ")
                        .append(bound(budget))
                        .append(' ')
                        .append(budget.name().toLowerCase(Locale.ROOT));
            }
        }
        return text.toString();
    }
}
