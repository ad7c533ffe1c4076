package io.balsa.raft.internal.shared.access;

import io.balsa.raft.Levels;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows about poison commands, for the admin routes. A node that has stopped has one too.
 *
 * @param applyFailure empty unless the state machine has stopped the node
 * @param stalledCommand empty unless the apply thread of the running node has stalled inside a command
 * @param openEntry empty unless the running node has waited long for a verdict, or is stuck
 * @param firstFailed the first entry that a verdict has failed in the applied state, or 0. No later entry needs the skip setting once it is applied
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
        Optional<OpenEntry> openEntry,
        long firstFailed,
        List<Long> skippedIndexes,
        List<Long> loggedSkips,
        String skipSetting,
        long firstLogIndex,
        long replayHorizon,
        Levels highestLevels) {}
