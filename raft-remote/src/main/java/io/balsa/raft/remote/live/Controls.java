package io.balsa.raft.remote.live;

import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The actions offered by the page. Implementations must be thread-safe. */
@FunctionalInterface
public interface Controls {

    /**
     * Runs an action and waits for it.
     *
     * @param order a JSON object
     * @return the response to the page
     * @throws RefusedException if it cannot be done now, or was not understood
     */
    Map<String, ?> carryOut(JsonNode order) throws RefusedException;

    /** An action was refused. */
    final class RefusedException extends Exception {

        private static final long serialVersionUID = 1L;

        /** Creates the exception with a message for the user. */
        public RefusedException(String sentence) {
            super(sentence);
        }
    }
}
