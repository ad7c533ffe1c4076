package io.balsa.raft.runtime.door;

import io.balsa.raft.Levels;
import io.balsa.raft.runtime.request.ApplyFailure;
import io.balsa.raft.runtime.request.StalledCommand;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows about poison commands, for the admin routes. A node that has stopped has one too.
 *
 * @param applyFailure empty unless the state machine has stopped the node
 * @param stalledCommand empty unless the apply thread of the running node has stalled inside a command
 * @param skippedIndexes the indexes that this node is set to skip in its history, in ascending order
 * @param loggedSkips the indexes of the skipped commands whose record this node has applied, in ascending order
 * @param skipSetting the whole setting that skips commands, for all histories; empty if it is not set
 * @param firstLogIndex the first index that this node's log still holds
 * @param replayHorizon the highest index that an earlier process of this node may have applied
 * @param highestLevels the highest levels that this node supports
 */
public record Diagnosis(
        Optional<ApplyFailure> applyFailure,
        Optional<StalledCommand> stalledCommand,
        List<Long> skippedIndexes,
        List<Long> loggedSkips,
        String skipSetting,
        long firstLogIndex,
        long replayHorizon,
        Levels highestLevels) {}
