package io.balsa.raft.remote.logging;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The name under which {@link Loggers} reaches SLF4J. The jar does not contain this class: the build turns references to it
 * into references to {@link LoggerFactory}.
 */
final class Slf4j {

    private Slf4j() {}

    static Logger getLogger(String name) {
        return LoggerFactory.getLogger(name);
    }
}
