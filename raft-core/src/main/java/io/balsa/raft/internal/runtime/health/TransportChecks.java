package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Checks addresses and sizes against what a transport can carry, before they reach the log. Thread-safe. */
public record TransportChecks(Transport transport, RaftConfig config) {

    /** An upper bound on the frame, message, run and session headers around a payload. */
    private static final int HEADER_BYTES = 1024;

    /** The encoded size of a membership with one member, less that member's address. */
    private static final int BYTES_WITHOUT_ADDRESS =
            Membership.ofVoters(List.of(Member.of(1, "a"))).encode().length - 1;

    /** Why the transport cannot use a member's address; empty if it can. */
    public Optional<String> addressProblem(Member member) {
        try {
            transport.checkAddress(member.address());
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("the address of node " + member.id().value() + " is unusable: " + e.getMessage());
        }
    }

    /** One line for each setting that allows a message, in a cluster of these members, that the transport would drop. */
    public List<String> sizeProblems(Collection<Member> members) {
        long membershipBytes = encodedBytes(members);
        List<String> problems = new ArrayList<>();
        checkFits(problems, "maxCommandBytes", Lane.ENTRIES, config.maxCommandBytes());
        checkFits(problems, "maxBatchBytes", Lane.ENTRIES, config.maxBatchBytes());
        checkFits(problems, "the membership", Lane.ENTRIES, membershipBytes);
        checkFits(
                problems,
                "chunkBytes, with the membership,",
                Lane.BULK,
                config.snapshots().chunkBytes() + membershipBytes);
        checkFits(problems, "divergenceInterval", Lane.BULK, 2L * config.divergenceInterval() * Long.BYTES);
        return problems;
    }

    /**
     * Prepares the transport for commands above 4 MiB, before it is started.
     *
     * @return one line for each reason why this process cannot handle such commands
     */
    public List<String> prepareForLargeCommands(long heapBytes) {
        List<String> problems = new ArrayList<>();
        if (config.maxCommandBytes() > Oversize.ORDINARY_BYTES) {
            transport.raiseFrameLimit(config.maxCommandBytes() + HEADER_BYTES);
            checkFits(problems, "maxCommandBytes", Lane.ENTRIES, config.maxCommandBytes());
        }
        long neededBytes = Oversize.neededHeapBytes(config.maxCommandBytes());
        if (heapBytes < neededBytes) {
            problems.add("a maxCommandBytes of " + config.maxCommandBytes() + " needs a heap of at least "
                    + (neededBytes >> 20) + " MiB, but this JVM can use " + (heapBytes >> 20)
                    + " MiB; raise -Xmx, or lower the limit");
        }
        return problems;
    }

    /** The largest command or batch that fits a frame. */
    public long entryLimit() {
        return (long) transport.maxFrameBytes(Lane.ENTRIES) - HEADER_BYTES;
    }

    /** The largest snapshot chunk that fits a frame together with these members. */
    public long chunkLimit(Collection<Member> members) {
        return transport.maxFrameBytes(Lane.BULK) - encodedBytes(members) - HEADER_BYTES;
    }

    /** An upper bound on the members' encoded size. Each counts as a membership, because together they may not form a valid one. */
    private static long encodedBytes(Collection<Member> members) {
        long bytes = 0;
        for (Member member : members) {
            bytes += BYTES_WITHOUT_ADDRESS + member.address().getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    /** Logs each size that the node uses in place of the configured one. */
    public static void warnOfLoweredSizes(NodeParts parts, RaftConfig configured) {
        RaftConfig used = parts.config();
        warnIfLowered(parts, "maxCommandBytes", configured.maxCommandBytes(), used.maxCommandBytes());
        warnIfLowered(parts, "maxBatchBytes", configured.maxBatchBytes(), used.maxBatchBytes());
        warnIfLowered(
                parts,
                "chunkBytes",
                configured.snapshots().chunkBytes(),
                used.snapshots().chunkBytes());
    }

    private static void warnIfLowered(NodeParts parts, String name, int configured, int used) {
        if (used < configured) {
            parts.log()
                    .warn(
                            "lowered {} from {} to {} to fit the transport; set it, or raise the"
                                    + " transport's frame and queue limits",
                            name,
                            configured,
                            used);
        }
    }

    private void checkFits(List<String> problems, String name, Lane lane, long payloadBytes) {
        long needed = payloadBytes + HEADER_BYTES;
        int limit = transport.maxFrameBytes(lane);
        if (needed > limit) {
            problems.add(name + " needs frames of " + needed + " bytes, but the transport carries at most " + limit
                    + " in lane " + lane + "; reduce it, or raise the transport's frame and queue limits");
        }
    }

    /** Throws an {@link IllegalArgumentException} if the transport could not serve the changed membership. */
    public void checkChange(Membership current, List<Member> addedOrAltered, UnaryOperator<Member> overrides) {
        List<String> problems = new ArrayList<>();
        Map<NodeId, Member> after = new TreeMap<>(current.members());
        for (Member member : addedOrAltered) {
            addressProblem(member).ifPresent(problems::add);
            if (NewAddresses.ownSpelling(member, current).isEmpty()) {
                problems.addAll(NewAddresses.of(transport).problems(List.of(member)));
            }
            after.put(member.id(), member);
        }
        if (current.members().size() == 1 && after.size() > 1) { // a sole member's address may be a placeholder
            Member sole = current.members().values().iterator().next();
            addressProblem(overrides.apply(sole))
                    .ifPresent(
                            problem -> problems.add(
                                    problem
                                            + "; before adding a member, change that address (changeAddress) or set an address override"));
        }
        if (!addedOrAltered.isEmpty()) { // a removal must always be possible
            problems.addAll(sizeProblems(after.values()));
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", problems));
        }
    }
}
