package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.List;

/**
 * Lets a feature redirect or delay requests in a full cycle. While a feature does either, it must not be
 * {@linkplain FeatureTask#isSteady steady}.
 */
public interface ProposalFilter {

    /** Returns the proposals that this node should append. The filter may take proposals out, or add some. */
    default List<Proposal> route(List<Proposal> proposals, FeatureContext context) {
        return proposals;
    }

    /** Whether these proposals, and all that were held before, must wait for a later cycle. */
    default boolean holds(List<Proposal> proposals) {
        return false;
    }

    /** Whether no proposal may wait for a larger batch in this cycle. */
    default boolean releasesBatch() {
        return false;
    }

    /** Whether the node must refuse to transfer its leadership for now. */
    default boolean blocksTransfers() {
        return false;
    }

    /** Whether the node must refuse to change its membership for now. */
    default boolean blocksMembershipChanges() {
        return false;
    }
}
