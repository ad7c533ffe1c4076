package io.balsa.raft.testkit.workload;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Makes some commands of a run with {@link Trait#OVERSIZED} large. It draws from its own stream, and leaves other runs alone. */
public final class CommandSizes {

    /** What a session adds to a command. */
    private static final int SESSION_BYTES = 128;

    private static final int NEAR_BYTES = 200;

    private final RaftConfig config;
    private final Draws draws;
    private double share;

    public CommandSizes(Plan plan) {
        config = plan.config();
        draws = Draws.stream(plan.seed(), "oversized commands");
        share = plan.has(Trait.OVERSIZED) ? draws.logUniform(3, 40) / 100.0 : 0;
    }

    /** Whether the next command is large. */
    public boolean nextIsLarge() {
        return draws.chance(share);
    }

    /** Runs steps that must have no large commands. */
    public void withoutLarge(Runnable steps) {
        double usual = share;
        share = 0;
        steps.run();
        share = usual;
    }

    /** Many sizes are near the threshold, where a proposal, its run and its frame may be on different sides of it. */
    public int nextLargeBytes() {
        int threshold = Oversize.threshold(config);
        int largest = config.maxCommandBytes() - SESSION_BYTES;
        return (int)
                switch (draws.nextInt(4)) {
                    case 0 -> draws.between(threshold - NEAR_BYTES, threshold + NEAR_BYTES / 4);
                    case 1 -> largest;
                    default -> draws.logUniform(threshold, largest);
                };
    }

    /** Returns the command, or sometimes a {@linkplain #padded padded} copy. */
    public byte[] sometimesPadded(byte[] command) {
        return nextIsLarge() ? padded(command, nextLargeBytes()) : command;
    }

    /** Whether this proposal has been refused for lack of space. */
    public static boolean isOverloaded(CompletableFuture<?> proposal) {
        return proposal.handle((_, failure) -> failure instanceof ProposalRefusedException refusal
                        && refusal.reason() == ProposalRefusedException.Reason.OVERLOADED)
                .getNow(false);
    }

    /** Appends a space and a word, which the state machines ignore. Its letters vary, so that a misplaced block changes the entry. */
    public static byte[] padded(byte[] command, int bytes) {
        byte[] padded = Arrays.copyOf(command, bytes);
        padded[command.length] = ' ';
        int letter = Arrays.hashCode(command);
        for (int i = command.length + 1; i < bytes; i++) {
            letter = letter * 1_664_525 + 1_013_904_223;
            padded[i] = (byte) ('a' + (letter >>> 28));
        }
        return padded;
    }
}
