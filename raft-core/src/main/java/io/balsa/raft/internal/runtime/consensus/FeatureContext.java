package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.List;

/**
 * What a feature may do during a cycle of the consensus agent. Features read the core directly, but change it only through this
 * class. One object serves all cycles of a replica. Consensus thread only.
 */
public final class FeatureContext {

    private final RaftCore core;
    private final ReadyDispatcher dispatcher;
    private final Requests requests;
    private final InputObserver[] observers;
    private final ProposalHook[] hooks;
    private long nowNanos;
    private int dispatched;

    public FeatureContext(RaftCore core, ReadyDispatcher dispatcher, Requests requests, Features features) {
        this.core = core;
        this.dispatcher = dispatcher;
        this.requests = requests;
        observers = features.observers().toArray(InputObserver[]::new);
        hooks = features.proposalHooks().toArray(ProposalHook[]::new);
    }

    /** The time at which the cycle began. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Gives an input to the core. Call {@link #dispatch} afterwards if the input's effects must not wait for the next cycle. */
    public void step(Input input) {
        if (requestsHandover(input)) {
            for (ProposalHook hook : hooks) {
                hook.beforeHandover(this);
            }
        }
        for (InputObserver observer : observers) {
            observer.beforeStep(input);
        }
        dispatcher.step(input);
    }

    private boolean requestsHandover(Input input) {
        return input instanceof Input.TransferRequested
                || (input instanceof Input.ChangeRequested request
                        && AdminRequest.Change.endsVoteOf(core.self(), request.change()));
    }

    /** Proposes one of the library's own entries. Returns false if the core refused the entry, for example on a full disk. */
    public boolean append(Proposal entry) {
        long lastIndex = core.lastIndex();
        step(new Input.Proposed(requests.propose(List.of(entry)), entry.kind(), List.of(entry.command())));
        return core.lastIndex() != lastIndex;
    }

    /** Asks the core for a read index for these reads, and returns the number of their batch. */
    public long read(List<PendingRead<?>> batch) {
        long number = requests.read(batch);
        step(new Input.ReadRequested(number));
        return number;
    }

    /** Carries out the core's pending Ready, if there is one: writes its entries, sends its messages and publishes its commits. */
    public void dispatch() {
        Ready ready = dispatcher.takeReady();
        if (ready != null) {
            dispatcher.dispatch(ready);
            dispatched++;
        }
    }

    void beforeInputs() {
        for (InputObserver observer : observers) {
            observer.beforeInputs();
        }
    }

    void setTime(long nanos) {
        nowNanos = nanos;
    }

    /** The number of Readies that {@link #dispatch} has carried out so far. */
    int dispatched() {
        return dispatched;
    }
}
