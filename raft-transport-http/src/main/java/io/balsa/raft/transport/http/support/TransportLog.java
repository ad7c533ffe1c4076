package io.balsa.raft.transport.http.support;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of the whole transport. Applications configure it by the name of the exported class. */
public final class TransportLog {

    public static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft.transport.http.HttpTransport");

    private TransportLog() {}
}
