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
     * Does it, and returns when it is done.
     *
     * @param order a JSON object
     * @return what the page is told of it
     * @throws RefusedException if it cannot be done now, or was not understood
     */
    Map<String, ?> carryOut(JsonNode order) throws RefusedException;

    /** Why an order was not carried out, in a sentence for the one who gave it. */
    final class RefusedException extends Exception {

        private static final long serialVersionUID = 1L;

        /** With this sentence. */
        public RefusedException(String sentence) {
            super(sentence);
        }
    }
}
