package io.balsa.raft.examples.kvstore.live;

import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * The actions offered by the page.
 *
 * @deprecated use {@link io.balsa.raft.remote.live.Controls}
 */
@Deprecated
@FunctionalInterface
public interface Controls {

    /**
     * Performs an action, and returns when it is complete.
     *
     * @param order the action, as a JSON object
     * @return the result for the page
     * @throws RefusedException if the action is unknown or not possible now
     */
    Map<String, ?> carryOut(JsonNode order) throws RefusedException;

    /** A refused action, with a message for the user. */
    final class RefusedException extends Exception {

        private static final long serialVersionUID = 1L;

        /** Creates a refusal with this message. */
        public RefusedException(String sentence) {
            super(sentence);
        }
    }
}
