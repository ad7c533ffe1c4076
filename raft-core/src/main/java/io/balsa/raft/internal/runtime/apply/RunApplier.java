package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.RunSlice;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** Applies a slice of one run, entry by entry or in a call of {@code applyAll}, and advances the position. Apply thread only. */
final class RunApplier {

    // A transaction, or a call of applyAll, takes no further queued run once it has reached either bound.
    static final int MAX_ENTRIES = 4096;
    static final int MAX_BYTES = 1 << 20;

    private final ReplicatedState replicated;
    private final AppliedPosition position;
    private final CommittedEntries committed;
    private final StateBackend backend;
    private final ApplyPace pace;
    private final Results results;
    private final Probe probe;
    private final Runnable onProgress;
    private final BooleanSupplier isStopped;

    RunApplier(
            ApplyAgent.State state,
            CommittedEntries committed,
            StateBackend backend,
            ApplyPace pace,
            Results results,
            Probe probe,
            Runnable onProgress,
            BooleanSupplier isStopped) {
        this.replicated = state.replicated();
        this.position = state.position();
        this.committed = committed;
        this.backend = backend;
        this.pace = pace;
        this.results = results;
        this.probe = probe;
        this.onProgress = onProgress;
        this.isStopped = isStopped;
    }

    /** Applies the slice, or what fits into the turn. A batch continues up to the limit with the following runs, loaded or queued. */
    void apply(RunSlice whole, long maxIndex, List<EntryRun> loaded, ApplyTurn turn) {
        EntryRun run = whole.run();
        long limit = replicated.application().appliesBatches()
                ? Math.min(maxIndex, replicated.failures().lastInCallWith(whole.first()))
                : maxIndex;
        RunSlice slice = limit < whole.last() ? new RunSlice(run, whole.first(), limit) : whole;
        pace.beforeCommands();
        if (replicated.isBatch(run, slice.first())) {
            applyAll(batchFrom(slice, limit, loaded), turn);
        } else {
            probe.onApplying(run, slice.first(), slice.last());
            advance(slice, applyEach(run, slice.first(), slice.last(), turn));
        }
        position.addApplyNanos(pace.afterCommands());
    }

    private List<RunSlice> batchFrom(RunSlice first, long limit, List<EntryRun> loaded) {
        // A turn cannot end during a call, so a call on a shared thread is also limited in time.
        long maxEntries = pace.sharesThread() ? Math.min(MAX_ENTRIES, pace.affordable(0)) : MAX_ENTRIES;
        NextCall call = new NextCall(first, backend.applicableIndex(limit), maxEntries, MAX_BYTES);
        boolean continues = true;
        for (int i = 0; continues && i < loaded.size(); i++) {
            continues = call.offer(loaded.get(i), loaded.get(i).lastIndex());
        }
        if (continues) {
            committed.offerTo(call);
        }
        pace.setCallFull(call.isFull(MAX_ENTRIES));
        return call.slices();
    }

    private void applyAll(List<RunSlice> slices, ApplyTurn turn) {
        slices.forEach(slice -> probe.onApplying(slice.run(), slice.first(), slice.last()));
        List<byte[]> outputs;
        try {
            outputs = replicated.applyAll(slices, this::afterCommand);
        } catch (CancellationException e) {
            if (isStopped.getAsBoolean()) {
                return;
            }
            throw e;
        }
        onProgress.run();
        if (results.isProposedHere(slices.getFirst().run())) {
            outputs.replaceAll(Results::copyOf);
        }
        turn.checkTime();
        int offset = 0;
        for (RunSlice slice : slices) {
            for (int i = 0; i < slice.count(); i++) {
                probe.onApplied(slice.run(), slice.first() + i, outputs.get(offset + i));
            }
            advance(slice, outputs.subList(offset, offset + slice.count()));
            offset += slice.count();
        }
    }

    private void advance(RunSlice slice, List<byte[]> outputs) {
        if (isStopped.getAsBoolean()) {
            return; // abandoned meanwhile
        }
        assert slice.first() == position.index() + 1 : "entry " + slice.first() + " should follow " + position.last();
        assert outputs.size() <= slice.count() : slice.count() + " entries cannot have " + outputs.size() + " results";
        // The turn may have ended before the slice did.
        long last = outputs.isEmpty() ? slice.last() : slice.first() + outputs.size() - 1;
        position.advance(slice.run(), last);
        results.hold(slice.run(), slice.first(), last, outputs);
    }

    private void afterCommand() {
        onProgress.run();
        if (isStopped.getAsBoolean()) {
            throw new CancellationException("the node was closed during this batch");
        }
    }

    private List<byte[]> applyEach(EntryRun run, long first, long last, ApplyTurn turn) {
        List<byte[]> outputs = new ArrayList<>((int) (last - first + 1));
        for (long index = first; index <= last && !isStopped.getAsBoolean(); index++) {
            byte[] result = replicated.apply(run, index);
            onProgress.run();
            if (ReplicatedState.hasResult(run.kind())) {
                probe.onApplied(run, index, result);
                outputs.add(results.isProposedHere(run) ? Results.copyOf(result) : result);
                turn.afterCommand();
                if (replicated.application().changes().takeCommitRequest()) {
                    turn.end();
                }
                if (turn.isOver()) {
                    break;
                }
            }
        }
        return outputs;
    }
}
