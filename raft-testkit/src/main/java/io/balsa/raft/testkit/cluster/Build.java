package io.balsa.raft.testkit.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One build of the simulated application. It wraps the registers, and changes the outcome of two kinds of command that change no register.
 * One kind returns the build's version, and the other fails.
 */
final class Build implements StateMachine, QueryHandler {

    static final String VERSIONED = "cas " + RegisterWorkload.UNUSED_KEY + " versioned ";
    static final String FAILING = "cas " + RegisterWorkload.UNUSED_KEY + " failing ";

    private static final int WRONG_VERSION = 9;
    private static final String RESULT = "result of build ";
    private static final Pattern ANY_RESULT = Pattern.compile(RESULT + "[0-9]");

    private final StateMachine registers;
    private final int version;
    private long wrongAfter = Long.MAX_VALUE;

    /** @param version from 0 to 8 */
    Build(StateMachine registers, int version) {
        this.registers = registers;
        this.version = version;
    }

    int version() {
        return version;
    }

    /** Makes the results after this index differ from those of every build. */
    void divergeAfter(long index) {
        wrongAfter = index;
    }

    /** These bytes as build 0 would have produced them, so that the oracles can compare all builds. */
    static byte[] ofFirstBuild(byte[] bytes) {
        return ANY_RESULT
                .matcher(new String(bytes, ISO_8859_1))
                .replaceAll(RESULT + 0)
                .getBytes(ISO_8859_1);
    }

    static int failureCodeOf(byte[] command) {
        return 1 + Math.floorMod(Arrays.hashCode(command), Character.MAX_VALUE);
    }

    @Override
    public byte[] apply(Command command) {
        byte[] result = registers.apply(command);
        String text = new String(command.data(), ISO_8859_1);
        if (text.startsWith(FAILING)) {
            throw new CommandFailedException(failureCodeOf(command.data()), "failed in build " + version, null);
        }
        return text.startsWith(VERSIONED)
                ? (RESULT + (command.index() > wrongAfter ? WRONG_VERSION : version)).getBytes(ISO_8859_1)
                : result;
    }

    @Override
    public byte[] query(byte[] query) {
        return ((QueryHandler) registers).query(query);
    }

    @Override
    public Optional<QueryHandler> captureView() {
        return ((QueryHandler) registers).captureView();
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        return registers.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        registers.restore(in);
    }

    /** The same settings, with this build's results version. */
    RaftConfig declaredIn(RaftConfig config) {
        RaftConfig.Builder copy = RaftConfig.builder()
                .electionTimeout(config.electionTimeout())
                .heartbeatInterval(config.heartbeatInterval())
                .closeTimeout(config.closeTimeout())
                .preVote(config.preVote())
                .checkQuorum(config.checkQuorum())
                .maxCommandBytes(config.maxCommandBytes())
                .maxBatchBytes(config.maxBatchBytes())
                .batching(config.batching())
                .pipelining(config.pipelining())
                .maxInflightBytes(config.maxInflightBytes())
                .maxPendingBytes(config.maxPendingBytes())
                .maxQueueDelay(config.maxQueueDelay())
                .applyWindow(config.applyWindow())
                .maxPendingReads(config.maxPendingReads())
                .maxInboxBytes(config.maxInboxBytes())
                .logCacheBytes(config.logCacheBytes())
                .memoryBudget(config.memoryBudget())
                .idleStrategy(config.idleStrategy())
                .snapshots(config.snapshots())
                .leaseReads(config.leaseReads())
                .maxClockDrift(config.maxClockDrift())
                .maxSyncDelay(config.maxSyncDelay())
                .silenceThreshold(config.silenceThreshold())
                .catchUpTimeout(config.catchUpTimeout())
                .transferOnClose(config.transferOnClose())
                .transferWhenSlow(config.transferWhenSlow())
                .transferToPreferred(config.transferToPreferred())
                .forwardProposals(config.forwardProposals())
                .viewsBehindWrappers(config.viewsBehindWrappers())
                .divergenceInterval(config.divergenceInterval());
        assert copy.build().toMap().equals(config.toMap()) : "every setting must be copied";
        return copy.resultsVersion(version).build();
    }
}
