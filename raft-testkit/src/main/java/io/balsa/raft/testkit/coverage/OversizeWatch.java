package io.balsa.raft.testkit.coverage;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.List;

/** Derives the {@link OversizeCounter}s of a replica from its probe. */
public final class OversizeWatch {

    private final Coverage coverage;
    private final int threshold;

    public OversizeWatch(RaftConfig config, Coverage coverage) {
        this.coverage = coverage;
        threshold = Oversize.threshold(config);
    }

    public void onStep(Input input, boolean isDiskFull) {
        if (input instanceof Input.Loaded loaded && hasOversized(loaded.runs())) {
            coverage.count(OversizeCounter.LOADED);
        } else if (isDiskFull) {
            onStepWithFullDisk(input);
        }
    }

    private void onStepWithFullDisk(Input input) {
        if (input instanceof Input.Received received
                && received.message() instanceof AppendEntries request
                && hasOversized(request.runs())) {
            coverage.count(OversizeCounter.RECEIVED_ON_FULL_DISKS);
        } else if (input instanceof Input.Proposed proposed
                && proposed.commands().stream().anyMatch(command -> command.length > threshold)) {
            coverage.count(OversizeCounter.PROPOSED_ON_FULL_DISKS);
        }
    }

    public void onApplied(EntryRun run, boolean hasDatabase) {
        if (run.sizeBytes() > threshold) {
            coverage.count(
                    run.kind() == EntryKind.SESSION
                            ? OversizeCounter.SESSION_COMMANDS_APPLIED
                            : OversizeCounter.COMMANDS_APPLIED);
            if (hasDatabase) {
                coverage.count(OversizeCounter.APPLIED_TO_DATABASES);
            }
        }
    }

    private boolean hasOversized(List<EntryRun> runs) {
        return runs.stream().anyMatch(run -> run.sizeBytes() > threshold);
    }
}
