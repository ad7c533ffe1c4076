package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.runtime.agent.AtomicFields;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;

/**
 * Proposals on their way to the consensus agent. While the agent holds a batch, only the proposal that fills it is worth
 * a wake-up; the agent takes the others in its next cycle. Thread-safe.
 */
final class ProposalInbox extends Inbox<Proposal> {
    private static final VarHandle BYTES = AtomicFields.of(MethodHandles.lookup(), "bytes", long.class);

    private volatile long bytes; // may include proposals that were just taken
    private volatile int wakeCommands = 1;
    private volatile long wakeBytes;

    @Override
    public void put(Proposal proposal) {
        super.put(proposal);
        BYTES.getAndAdd(this, (long) proposal.command().length);
    }

    /**
     * Sets the thresholds of {@link #needsAgent}. The agent must call {@code needsAgent} afterwards, as producers do
     * after {@link #put}.
     */
    void wakeAt(int commands, long commandBytes) {
        if (wakeCommands != commands || wakeBytes != commandBytes) {
            wakeCommands = commands;
            wakeBytes = commandBytes;
        }
    }

    boolean needsAgent() {
        int size = size();
        return size > 0 && (size >= wakeCommands || bytes >= wakeBytes);
    }

    @Override
    public List<Proposal> takeAll() {
        bytes = 0;
        return super.takeAll();
    }
}
