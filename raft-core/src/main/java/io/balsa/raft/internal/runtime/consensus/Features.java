package io.balsa.raft.internal.runtime.consensus;

import java.util.ArrayList;
import java.util.List;

/**
 * The features of one replica, listed by the ways in which they plug in. The consensus agent calls the members of each list in
 * order, and copies the lists when it is built. A feature that is switched off is in no list.
 */
public record Features(
        List<FeatureTask> tasks,
        List<MessageFilter> messageFilters,
        List<ProposalFilter> proposalFilters,
        List<ProposalHook> proposalHooks,
        List<InputObserver> observers) {

    /** Empty lists, to be filled. */
    public Features() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
}
