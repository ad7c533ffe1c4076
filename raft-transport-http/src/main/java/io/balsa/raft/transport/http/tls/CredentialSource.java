package io.balsa.raft.transport.http.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The files that hold this node's credentials. Thread-safe. */
public interface CredentialSource {

    /** The files to watch for changes. */
    List<Path> files();

    /** Reads the files. If one is unreadable or malformed, the exception has a message for operators. */
    Credentials load() throws IOException;
}
