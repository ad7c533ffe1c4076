package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.Probe;

/** The home of a state that is not in a database. Only a verdict makes it rebuild. */
public record Memory(ApplyAgent.State state, CommittedEntries committed, Rebuild rebuild, Probe probe)
        implements StateBackend {

    @Override
    public boolean isReady() {
        return !rebuild.isBroken();
    }

    @Override
    public boolean mustPrepare(EntryLoads loads) {
        return rebuild.isDue(committed.commitIndex());
    }

    @Override
    public int prepare(EntryLoads loads, Runnable beforeClear) {
        if (!mustPrepare(loads)) {
            return 0;
        }
        if (!rebuild.start()) {
            beforeClear.run();
            state.replicated().application().restoreInitial();
            state.position().reset();
            state.replicated().reset();
            rebuild.onReplaced();
            probe.onCleared();
        }
        return 1;
    }

    @Override
    public void onRestored() {
        state.replicated().application().forgetInitial();
        rebuild.onReplaced();
    }

    @Override
    public boolean discard(long wrongFrom, String reason) {
        boolean canRebuild = state.snapshots().newestIndex() > 0
                || state.replicated().application().hasInitial();
        if (canRebuild) {
            rebuild.discard(wrongFrom, reason);
        }
        return canRebuild;
    }

    @Override
    public boolean onCaughtUp() {
        return rebuild.onCaughtUp();
    }
}
