package io.balsa.raft.remote.logging;

import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.helpers.SubstituteLogger;

/**
 * The logger factory of all classes in this module's jar: the build turns their references to SLF4J's factory into references to
 * this class. Jetty's loggers drop DEBUG and TRACE, at which Jetty prints headers and bodies, and so tokens and commands.
 */
public final class Loggers {

    private static final String JETTY = "org.eclipse.jetty"; // relocated with Jetty

    private Loggers() {}

    /** The logger with the name of this class. */
    public static Logger getLogger(Class<?> type) {
        return getLogger(type.getName());
    }

    /** The logger with this name. */
    public static Logger getLogger(String name) {
        Logger logger = Slf4j.getLogger(name);
        return name.startsWith(JETTY) ? new FromInfo(logger) : logger;
    }

    /** Delegates INFO, WARN and ERROR. Jetty uses neither markers nor the fluent API, which PackagedJarIT checks. */
    private static final class FromInfo extends SubstituteLogger {

        FromInfo(Logger delegate) {
            super(delegate.getName(), new ArrayDeque<>(0), /* createdPostInitialization= */ true);
            setDelegate(delegate);
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public void debug(String message) {}

        @Override
        public void debug(String format, Object argument) {}

        @Override
        public void debug(String format, Object first, Object second) {}

        @Override
        public void debug(String format, Object... arguments) {}

        @Override
        public void debug(String message, Throwable cause) {}

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public void trace(String message) {}

        @Override
        public void trace(String format, Object argument) {}

        @Override
        public void trace(String format, Object first, Object second) {}

        @Override
        public void trace(String format, Object... arguments) {}

        @Override
        public void trace(String message, Throwable cause) {}
    }
}
