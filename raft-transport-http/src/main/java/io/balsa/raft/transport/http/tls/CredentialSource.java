package io.balsa.raft.transport.http.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Files that say who we are and whom we trust. Safe for any number of threads. */
public interface CredentialSource {

    /** What must be looked at to know whether something has changed. */
    List<Path> files();

    /**
     * Reads them.
     *
     * @throws IOException in a sentence for an operator, if a file cannot be read or is not what it should be
     */
    Credentials load() throws IOException;
}
